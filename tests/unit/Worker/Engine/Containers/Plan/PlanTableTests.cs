using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class PlanTableTests
{
    [Theory]
    [InlineData("", "", 14, "")]
    [InlineData("NET_ADMIN", "", 15, "")]
    [InlineData("cap_net_admin", "CAP_CHOWN", 14, "")]
    [InlineData("ALL", "", 41, "")]
    [InlineData("ALL", "SYS_ADMIN", 40, "")]
    [InlineData("", "ALL", 0, "")]
    [InlineData("CHOWN|KILL", "all", 2, "")]
    [InlineData("FLY", "", 14, "invalid CapAdd: unknown capability: \"CAP_FLY\"")]
    public void Capabilities_are_added_and_dropped(string add, string drop, int count, string problem)
    {
        var problems = new List<Problem>();
        var kept = CapabilityPlan.Build(Split(add), Split(drop), problems);
        Assert.Equal(count, kept.Length);
        Assert.Equal(kept.Length, kept.Distinct().Count());
        Assert.Equal(problem, string.Join(';', problems.Select(p => p.Message)));
    }

    [Theory]
    [InlineData("/a:/b", "/a|/b|rbind,rprivate,rw", "")]
    [InlineData("/a:/b/:ro", "/a|/b|rbind,rprivate,ro,rro", "")]
    [InlineData("/a:/b:rslave,ro", "/a|/b|rbind,rslave,ro,rro", "")]
    [InlineData("/a:/", "", "destination can't be '/'")]
    [InlineData("/a:b", "", "mount path must be absolute")]
    [InlineData("/a:/b:fast", "", "invalid mode: fast")]
    [InlineData("data:/b:fast", "", "invalid mode: fast")]
    [InlineData("d/x:/b", "", "includes invalid characters for a local volume name")]
    [InlineData(":/b", "", "invalid volume specification: ':/b'")]
    public void Bind_strings_are_read_as_docker_reads_them(string bind, string mount, string problem)
    {
        var problems = new List<Problem>();
        var plan = MountPlan.Build(new HostConfig { Binds = [bind] }, problems);
        if (problem.Length > 0)
        {
            Assert.Contains(problem, Assert.Single(problems).Message, StringComparison.Ordinal);
            return;
        }

        Assert.Empty(problems);
        var made = Assert.Single(plan.Mounts);
        Assert.Equal(mount, $"{made.Source}|{made.Destination}|{string.Join(',', made.Options)}");
        Assert.True(Assert.Single(plan.Sources).Create);
    }

    [Fact]
    public void Mounts_lie_in_the_order_of_their_depth_and_only_once_on_a_place()
    {
        var problems = new List<Problem>();
        var plan = MountPlan.Build(new HostConfig
        {
            Mounts =
            [
                new Mount { Type = "bind", Source = "/x", Target = "/a/b/c" },
                new Mount { Type = "tmpfs", Target = "/a", TmpfsOptions = new TmpfsOptions { SizeBytes = 4096, Mode = 448 } },
                new Mount { Type = "bind", Source = "/y", Target = "/a/b/c/" },
                new Mount { Type = "volume", Source = "v", Target = "/v" },
            ],
        }, problems);
        Assert.Equal(["/a", "/a/b/c", "/a/b/c"], plan.Mounts.Select(m => m.Destination));
        Assert.Contains("mode=700", plan.Mounts[0].Options);
        Assert.Contains(problems, p => p.Message == "Duplicate mount point: /a/b/c");
        Assert.Equal("v", Assert.Single(plan.Volumes).Name);
        Assert.All(plan.Sources, s => Assert.False(s.Create));
    }

    [Theory]
    [InlineData(1L << 20, 0, 0, "Minimum memory limit allowed is 6MB")]
    [InlineData(64L << 20, 32L << 20, 0, "Minimum memoryswap limit should be larger than memory limit, see usage")]
    [InlineData(0, 32L << 20, 0, "You should always set the Memory limit when using Memoryswap limit, see usage")]
    [InlineData(0, 0, 3_000_000_000, "range of CPUs is from 0.01 to 2.00, as there are only 2 CPUs available")]
    [InlineData(64L << 20, -1, 2_000_000_000, "")]
    public void Impossible_limits_are_refused_in_dockers_words(long memory, long swap, long cpus, string problem)
    {
        var problems = new List<Problem>();
        ResourcePlan.Check(new HostConfig { Memory = memory, MemorySwap = swap, NanoCpus = cpus }, FakeHost.Facts, problems);
        Assert.Equal(problem, string.Join(';', problems.Select(p => p.Message)));
    }

    [Theory]
    [InlineData("no", 0, 1, false, 0, 1, -1)]
    [InlineData("always", 0, 0, false, 0, 1, 100)]
    [InlineData("always", 0, 0, false, 9, 3, 400)]
    [InlineData("always", 0, 0, false, 50, 30, 60_000)]
    [InlineData("always", 0, 0, true, 0, 1, -1)]
    [InlineData("unless-stopped", 0, 1, false, 0, 1, 100)]
    [InlineData("on-failure", 0, 0, false, 0, 1, -1)]
    [InlineData("on-failure", 0, 1, false, 7, 1, 100)]
    [InlineData("on-failure", 3, 1, false, 2, 1, 100)]
    [InlineData("on-failure", 3, 1, false, 3, 1, -1)]
    public void A_policy_says_whether_and_when(string policy, int max, int exitCode, bool stopped, int restarts, int quick, int expectedMs)
    {
        var delay = ContainerRestartPlan.After(
            new ContainerRestartPolicy { Name = policy, MaximumRetryCount = max }, exitCode, stopped, restarts, quick);
        Assert.Equal(expectedMs, delay is { } d ? (int)d.TotalMilliseconds : -1);
    }

    [Theory]
    [InlineData("SIGTERM", 15)]
    [InlineData("term", 15)]
    [InlineData("9", 9)]
    [InlineData("SIGRTMIN+3", 37)]
    [InlineData("RTMAX-1", 63)]
    [InlineData("SIGNOTHING", null)]
    [InlineData("0", null)]
    [InlineData("65", null)]
    [InlineData("RTMIN+40", null)]
    [InlineData("", null)]
    public void Signals_have_names_and_numbers(string text, int? expected) => Assert.Equal(expected, Signals.Parse(text));

    [Fact]
    public void Networks_are_joined_in_order_with_their_addresses_and_aliases()
    {
        HostNetwork[] networks = [new() { Id = "n1", Name = "front" }, new() { Id = "n2", Name = "back" },
            new() { Id = "b", Name = "bridge" }];
        var problems = new List<Problem>();
        var plan = ContainerNetworkPlan.Build(
            new HostConfig
            {
                NetworkMode = "front",
                PortBindings = new Dictionary<string, IReadOnlyList<PortBinding>>
                {
                    ["80/tcp"] = [new() { HostPort = "8080" }], ["53/udp"] = [new() { HostIp = "127.0.0.1" }],
                },
            },
            new NetworkingConfig
            {
                EndpointsConfig = new Dictionary<string, EndpointSettings?>
                {
                    ["back"] = new() { Aliases = ["db"] },
                    ["n1"] = new() { IpamConfig = new EndpointIpamConfig { Ipv4Address = "10.1.0.9" } },
                },
            },
            ContainerNetworkPlan.NamesOf("web", "abcdefabcdef99", "kafka1"), networks, problems);
        Assert.Empty(problems);
        Assert.Equal(["n1", "n2"], plan.Endpoints.Select(e => e.NetworkId));
        Assert.Equal("10.1.0.9", plan.Endpoints[0].Address!.ToString());
        Assert.Equal(["web", "db", "abcdefabcdef", "kafka1"], plan.Endpoints[1].Aliases);
        Assert.Equal(
            ["Tcp  8080 80", "Udp 127.0.0.1 0 53"], plan.Ports.Select(p => $"{p.Protocol} {p.HostIp} {p.HostPort} {p.ContainerPort}"));
        Assert.Empty(ContainerNetworkPlan.Build(new HostConfig(), null, ["web"], networks, problems).Endpoints.Single().Aliases);
        // `docker run` without --network says so in both places.
        var settings = new NetworkingConfig { EndpointsConfig = new Dictionary<string, EndpointSettings?> { ["default"] = null } };
        Assert.Equal(
            "b", ContainerNetworkPlan.Build(new HostConfig { NetworkMode = "default" }, settings, ["web"], networks, problems).Endpoints
            .Single().NetworkId);
        Assert.Empty(problems);
        Assert.True(ContainerNetworkPlan.Build(new HostConfig { NetworkMode = "host" }, null, ["web"], networks, problems).HostNetwork);
    }

    [Fact]
    public void The_stock_clients_name_for_no_network_is_the_bridge()
    {
        var problems = new List<Problem>();
        var plan = ContainerNetworkPlan.Build(
            new HostConfig { NetworkMode = "default" },
            new NetworkingConfig
            {
                EndpointsConfig = new Dictionary<string, EndpointSettings?> { ["default"] = new() { MacAddress = "02:00:00:00:00:09" } },
            },
            ["web"], [new() { Id = "b", Name = "bridge" }], problems);
        Assert.Empty(problems);
        Assert.Equal(("b", "020000000009"), (plan.Endpoints.Single().NetworkId, plan.Endpoints.Single().Mac!.ToString()));
    }

    [Theory]
    [InlineData("json-file", "max-size=10m|max-file=3", 10 << 20, 3, "")]
    [InlineData("", "max-size=1k", 1024, 1, "")]
    [InlineData("local", "", 20 << 20, 5, "")]
    [InlineData("local", "max-size=1m|max-file=2|compress=false|mode=non-blocking|max-buffer-size=4m", 1 << 20, 2, "")]
    [InlineData("local", "tag=x", 0, 0, "unknown log opt 'tag' for local log driver")]
    [InlineData("none", "max-size=1m", 0, 0, "unknown log opt 'max-size' for none log driver")]
    [InlineData("splunk", "", 0, 0, "no log driver named 'splunk' is registered")]
    [InlineData("fluentd", "", 20 << 20, 5, "")]
    [InlineData("fluentd", "fluentd-address=tls://log|fluentd-async=true|fluentd-buffer-limit=8m|fluentd-max-retries=4294967295",
        20 << 20, 5, "")]
    [InlineData("fluentd", "tag={{.Name}}|env=A|env-regex=^B|labels=c|labels-regex=^d", 20 << 20, 5, "")]
    [InlineData("fluentd", "fluentd-retry-wait=1s|fluentd-write-timeout=0|fluentd-read-timeout=250ms|fluentd-request-ack=1",
        20 << 20, 5, "")]
    [InlineData("fluentd", "fluentd-async-reconnect-interval=10s|cache-max-size=1m|cache-max-file=2", 1 << 20, 2, "")]
    [InlineData("fluentd", "fluentd-async-reconnect-interval=99ms", 0, 0, "invalid value for fluentd-async-reconnect-interval: ")]
    [InlineData("fluentd", "fluentd-async-reconnect-interval=11s", 0, 0, "must be between 100ms and 10s")]
    [InlineData("fluentd", "fluentd-write-timeout=-1s", 0, 0, "invalid value for fluentd-write-timeout: value must be a duration")]
    [InlineData("fluentd", "fluentd-retry-wait=5", 0, 0, "invalid value for fluentd-retry-wait: ")]
    [InlineData("fluentd", "fluentd-max-retries=-1", 0, 0, "invalid value for fluentd-max-retries: '-1' is not a whole number")]
    [InlineData("fluentd", "fluentd-async=maybe", 0, 0, "invalid value for fluentd-async: 'maybe' is neither true nor false")]
    [InlineData("fluentd", "fluentd-buffer-limit=big", 0, 0, "invalid value for fluentd-buffer-limit: 'big' is not a size")]
    [InlineData("fluentd", "fluentd-async=true|fluentd-async-connect=true", 0, 0, "conflicting options: cannot specify both")]
    [InlineData("fluentd", "fluentd-tls=true", 0, 0, "unknown log opt 'fluentd-tls' for fluentd log driver")]
    [InlineData("syslog", "", 20 << 20, 5, "")]
    [InlineData(
        "syslog", "cache-max-size=1m|cache-max-file=2|syslog-address=tcp://log:601|syslog-facility=local7|syslog-format=rfc5424micro|tag=x",
        1 << 20, 2, "")]
    [InlineData("syslog", "syslog-address=udp://[fd00::1]", 20 << 20, 5, "")]
    [InlineData("syslog", "syslog-address=unix:///dev/log", 20 << 20, 5, "")]
    [InlineData("syslog", "syslog-address=10.0.0.1:514", 0, 0, "syslog-address '10.0.0.1:514' is not valid")]
    [InlineData("syslog", "syslog-address=tcp+tls://log:6514|syslog-tls-ca-cert=/ca.pem|syslog-tls-cert=/c.pem|syslog-tls-key=/k.pem",
        20 << 20, 5, "")]
    [InlineData("syslog", "syslog-address=tcp+tls://log:6514|syslog-tls-cert=/c.pem", 0, 0, "syslog-tls-cert needs syslog-tls-key, too")]
    [InlineData("syslog", "syslog-address=tcp+tls://log:6514|syslog-tls-key=/k.pem", 0, 0, "syslog-tls-key needs syslog-tls-cert, too")]
    [InlineData("syslog", "syslog-address=tcp://log:601|syslog-tls-cert=/c.pem", 20 << 20, 5, "")]
    [InlineData("syslog", "syslog-facility=local8", 0, 0, "invalid syslog facility 'local8'")]
    [InlineData("syslog", "syslog-facility=24", 0, 0, "invalid syslog facility '24'")]
    [InlineData("syslog", "syslog-format=json", 0, 0, "invalid syslog format 'json'")]
    [InlineData("syslog", "max-size=1m", 0, 0, "unknown log opt 'max-size' for syslog log driver")]
    [InlineData("gelf", "gelf-address=udp://log:12201|gelf-compression-type=zlib|gelf-compression-level=-1", 20 << 20, 5, "")]
    [InlineData("gelf", "gelf-address=tcp://log:12201|gelf-tcp-max-reconnect=5|gelf-tcp-reconnect-delay=0", 20 << 20, 5, "")]
    [InlineData("gelf", "", 0, 0, "gelf-address is a required parameter")]
    [InlineData("gelf", "gelf-address=udp://log", 0, 0, "gelf-address 'udp://log' is not valid")]
    [InlineData("gelf", "gelf-address=tcp://log:1|gelf-compression-type=gzip", 0, 0, "compression is only supported on UDP")]
    [InlineData("gelf", "gelf-address=udp://log:1|gelf-tcp-max-reconnect=5", 0, 0, "gelf-tcp-max-reconnect is only valid for TCP")]
    [InlineData(
        "gelf", "gelf-address=udp://log:1|gelf-compression-level=10", 0, 0, "gelf-compression-level '10' is not a number from -1 to 9")]
    [InlineData("journald", "tag={{.Name}}|labels=tier", 20 << 20, 5, "")]
    [InlineData("journald", "journald-address=x", 0, 0, "unknown log opt 'journald-address' for journald log driver")]
    [InlineData("json-file", "compress=true", 0, 0, "compress cannot be true when max-file is less than 2")]
    [InlineData("json-file", "max-size=1m|max-file=2|compress=maybe", 0, 0, "invalid value for log opt 'compress': maybe")]
    [InlineData("json-file", "max-buffer-size=1m", 0, 0, "only supported with 'mode=non-blocking'")]
    [InlineData("json-file", "mode=fast", 0, 0, "invalid value for log opt 'mode': fast")]
    [InlineData("json-file", "labels-regex=[", 0, 0, "invalid value for log opt 'labels-regex'")]
    [InlineData("json-file", "tag={{.Colour}}", 0, 0, "invalid value for log opt 'tag'")]
    [InlineData("json-file", "tag={{.Name}}/{{ .ID }}", 0, 1, "")]
    [InlineData("json-file", "max-file=3", 0, 3, "")]
    [InlineData("json-file", "max-size=big", 0, 0, "invalid value for log opt 'max-size': big")]
    [InlineData("json-file", "color=red", 0, 0, "unknown log opt 'color'")]
    public void Log_options_are_read_or_refused(string driver, string options, long size, int files, string problem)
    {
        var log = new LogConfig { Type = driver, Config = Split(options).Select(o => o.Split('=')).ToDictionary(o => o[0], o => o[1]) };
        var problems = new List<Problem>();
        LogPlan.Check(log, problems);
        Assert.Equal(problem.Length > 0, problems.Count > 0);
        if (problem.Length > 0)
            Assert.Contains(problem, problems[0].Message, StringComparison.Ordinal);
        else
        {
            var target = LogPlan.TargetFor(new ContainerDirectory("/c", "id"), Logging(log));
            Assert.Equal((size, files), (target.MaxSizeBytes ?? 0, target.MaxFiles));
        }
    }

    [Fact]
    public void Labels_variables_and_the_tag_are_noted_with_every_line()
    {
        var container = Logging(new LogConfig
        {
            Type = "json-file",
            Config = new Dictionary<string, string> { ["labels"] = "tier, none", ["env-regex"] = "^APP_", ["tag"] = "{{.Name}}@{{.ID}}" },
        });
        container = container with
        {
            Config = new ContainerConfig
            {
                Labels = new Dictionary<string, string> { ["tier"] = "web", ["x"] = "y" }, Env = ["APP_A=1", "PATH=/"],
            },
        };
        var noted = LogPlan.TargetFor(new ContainerDirectory("/c", "id"), container).Attributes;
        Assert.Equal("APP_A=1 tag=box@cccccccccccc tier=web",
            string.Join(' ', noted.OrderBy(n => n.Key, StringComparer.Ordinal).Select(n => $"{n.Key}={n.Value}")));
    }

    [Fact]
    public void The_daemons_log_driver_applies_when_the_container_names_none()
    {
        var standard = new LogConfig { Type = "local", Config = new Dictionary<string, string> { ["max-file"] = "2" } };
        Assert.Equal(standard, LogPlan.Fill(new HostConfig(), standard).LogConfig);
        Assert.Equal(
            "json-file", LogPlan.Fill(new HostConfig { LogConfig = new LogConfig { Type = "json-file" } }, standard).LogConfig!.Type);
        var options = LogPlan.Fill(
            new HostConfig { LogConfig = new LogConfig { Config = new Dictionary<string, string> { ["max-size"] = "1m" } } },
            standard).LogConfig!;
        Assert.Equal(("local", "2", "1m"), (options.Type, options.Config["max-file"], options.Config["max-size"]));
    }

    [Theory]
    [InlineData("json-file", "tag", "web", "compress=true max-file=3 max-size=10m tag=web")]
    [InlineData("", "max-size", "1g", "compress=true max-file=3 max-size=1g")]
    [InlineData("json-file", "max-file", "1", "max-file=1")]
    [InlineData("journald", "tag", "web", "tag=web")]
    public void A_container_with_the_daemons_log_driver_gets_its_other_options(string driver, string option, string value, string expected)
    {
        var standard = new LogConfig
        {
            Type = "json-file",
            Config = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["max-size"] = "10m", ["max-file"] = "3", ["compress"] = "true",
            },
        };
        var own = new LogConfig { Type = driver, Config = new Dictionary<string, string>(StringComparer.Ordinal) { [option] = value } };
        var filled = LogPlan.Fill(new HostConfig { LogConfig = own }, standard).LogConfig!;
        Assert.Equal(expected, string.Join(' ', filled.Config.Select(o => $"{o.Key}={o.Value}").Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("c 1:3 rwm", "c 1 3 rwm")]
    [InlineData("b *:* r", "b   r")]
    [InlineData("a *:* rwm", "a   rwm")]
    [InlineData("c 1:3", null)]
    [InlineData("d 1:3 r", null)]
    [InlineData("c 1:99999999999 r", null)]
    public void Device_rules_are_read_as_the_kernel_reads_them(string text, string? read)
    {
        var rule = DeviceCheck.Rule(text);
        Assert.Equal(read, rule is null ? null : $"{rule.Type} {rule.Major} {rule.Minor} {rule.Access}");
    }

    [Fact]
    public void What_is_both_added_and_dropped_is_kept() =>
        Assert.Contains("CAP_NET_ADMIN", CapabilityPlan.Build(["NET_ADMIN"], ["NET_ADMIN"], []));

    [Fact]
    public void Every_exposed_port_gets_one_of_the_hosts_choice_and_named_ones_stay()
    {
        var config = new ContainerConfig
        {
            ExposedPorts = new Dictionary<string, EmptyObject> { ["80/tcp"] = new(), ["53/udp"] = new(), ["443/tcp"] = new() },
        };
        var bindings = new Dictionary<string, IReadOnlyList<PortBinding>> { ["443/tcp"] = [new PortBinding { HostPort = "8443" }] };
        var host = PublishAllPlan.Apply(config, new HostConfig { PublishAllPorts = true, PortBindings = bindings });
        Assert.Equal(
            "443/tcp>8443 53/udp> 80/tcp>",
            string.Join(' ',
                host.PortBindings.OrderBy(b => b.Key, StringComparer.Ordinal).Select(b => $"{b.Key}>{Assert.Single(b.Value).HostPort}")));
    }

    private static StoredContainer Logging(LogConfig log) => new()
    {
        Id = new string('c', 64), Name = "box", Created = default, ImageId = "sha256:" + new string('a', 64),
        Config = new ContainerConfig(), HostConfig = new HostConfig { LogConfig = log },
    };

    private static string[] Split(string text) => text.Split('|', StringSplitOptions.RemoveEmptyEntries);
}
