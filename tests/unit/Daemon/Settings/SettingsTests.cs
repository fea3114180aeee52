using System.Collections.Immutable;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Daemon.Settings;

public sealed class SettingsTests
{
    private static LoadedSettings Load(string json, params (string Key, string[] Values)[] flags)
    {
        var problems = new List<Problem>();
        var file = FileSettings.Read(json, "daemon.json", problems);
        return SettingsPlan.Merge(
            flags.ToImmutableSortedDictionary(f => f.Key, f => f.Values.ToImmutableArray(), StringComparer.Ordinal), file, problems);
    }

    [Fact]
    public void The_clean_up_has_marks_and_can_be_switched_off()
    {
        var marks = Load("""{"cleanup": {"high-mark": "70%", "low-mark": "50%", "min-age": "1h"}}""").Options.Engine.Cleanup!;
        Assert.Equal((70, 50, TimeSpan.FromHours(1)), (marks.High!.Value, marks.Low!.Value, marks.MinAge));
        Assert.Null(Load("""{"cleanup": {"enabled": false}}""").Options.Engine.Cleanup);
        Assert.Equal(3, Load("""{"cleanup": {"high-mark": "0%", "low-mark": "50%", "min-age": "1s"}}""").Options.Check().Count);
    }

    [Fact]
    public void A_node_offers_numbers_and_names_of_generic_resources()
    {
        var options = Load("""{"node-generic-resources": ["ssd=3", "gpu=0", "gpu=1", "fpga=a"]}""").Options;
        Assert.Empty(options.Check());
        Assert.Equal(["-", "0", "1", "a"], options.Engine.GenericResources.Select(one => one.NamedResourceSpec?.Value ?? "-"));
        Assert.Equal(
            4, Load("""{"node-generic-resources": ["gpu", "ssd=0", "a.example/gpu=1"], "cdi-spec-dirs": ["cdi"]}""").Options.Check().Count);
    }

    [Fact]
    public void The_build_cache_has_the_limits_of_dockers_keys()
    {
        var loaded = Load("""{"builder": {"gc": {"defaultKeepStorage": "20GB", "defaultMinFreeSpace": "1 GiB", "policy": [{}]}}}""");
        Assert.Empty(loaded.Problems);
        Assert.Equal(new(20L << 30, 0, 1L << 30), loaded.Options.Engine.BuildCache!.Value);
        Assert.Null(Load("""{"builder": {"gc": {"enabled": false}}}""").Options.Engine.BuildCache);
        Assert.Equal(
            "'much' is not a size such as 20GB",
            Assert.Single(Load("""{"builder": {"gc": {"defaultMaxUsedSpace": "much"}}}""").Options.BuildCache.Check()).Message);
    }

    [Fact]
    public void The_builders_entitlements_are_settings()
    {
        var loaded = Load("""{"builder": {"entitlements": {"network-host": true, "security-insecure": false}}}""");
        Assert.Empty(loaded.Problems);
        Assert.Empty(loaded.Warnings);
        Assert.Equal((true, false), (loaded.Options.Defaults.AllowsHostNetworkBuilds, loaded.Options.Defaults.AllowsInsecureBuilds));
    }

    [Fact]
    public void The_settings_of_a_new_installation_limit_the_size_of_logs()
    {
        var loaded = Load(File.ReadAllText(Checkout.At("packaging/daemon.json")));
        Assert.Empty(loaded.Problems);
        Assert.Empty(loaded.Warnings);
        Assert.Equal(("10m", "3"), (loaded.Options.DefaultLog.Config["max-size"], loaded.Options.DefaultLog.Config["max-file"]));
    }

    [Fact]
    public void An_operators_file_from_docker_is_taken_as_it_is()
    {
        var loaded = Load("""
            {
              "data-root": "/srv/containers",
              "debug": true,
              "default-address-pools": [{"base": "172.30.0.0/16", "size": 24}],
              "default-ulimits": {"nofile": {"Name": "nofile", "Hard": 64000, "Soft": 32000}},
              "exec-opts": ["native.cgroupdriver=systemd"],
              "hosts": ["unix:///var/run/docker.sock"],
              "insecure-registries": ["registry.example:5000"],
              "labels": ["disk=ssd", "rack=3"],
              "live-restore": true,
              "log-driver": "json-file",
              "log-opts": {"max-size": "10m", "max-file": "3"},
              "max-concurrent-downloads": 6,
              "proxies": {"http-proxy": "http://proxy.example:3128", "no-proxy": "localhost"},
              "registry-mirrors": ["https://mirror.example"],
              "storage-driver": "overlay2"
            }
            """);
        Assert.Empty(loaded.Problems);
        var options = loaded.Options;
        Assert.Equal("/srv/containers", options.DataRoot);
        Assert.True(options.Debug);
        Assert.Equal(["base=172.30.0.0/16,size=24"], options.LocalAddressPools);
        Assert.Equal((32000, 64000), (options.Ulimits[0].Soft, options.Ulimits[0].Hard));
        Assert.Equal(["/var/run/docker.sock"], options.SocketPaths);
        Assert.Equal(["disk=ssd", "rack=3"], options.Labels);
        Assert.Equal("10m", options.DefaultLog.Config["max-size"]);
        Assert.Equal(6, options.Engine.Registries.MaxDownloads);
        Assert.Equal(5, options.Engine.Registries.MaxUploads);
        Assert.Equal(["https://mirror.example"], options.Engine.Registries.Mirrors);
        Assert.Equal(("http://proxy.example:3128", null, "localhost"), (options.HttpProxy, options.HttpsProxy, options.NoProxy));
        Assert.Equal(["daemon.json:6:3: exec-opts has no effect: orch manages cgroups directly, without systemd"], loaded.Warnings);
    }

    [Theory]
    [InlineData("authorization-plugins", """["opa"]""")]
    [InlineData("bridge", "\"none\"")]
    [InlineData("default-network-opts", """{"overlay": {"encrypted": ""}}""")]
    [InlineData("default-runtime", "\"runsc\"")]
    [InlineData("ip", "\"::1\"")]
    [InlineData("ip-forward", "false")]
    [InlineData("iptables", "false")]
    [InlineData("nri-opts", """{"enable": true}""")]
    [InlineData("seccomp-profile", "\"/etc/strict.json\"")]
    [InlineData("selinux-enabled", "true")]
    [InlineData("storage-opts", """["overlay2.size=10G"]""")]
    public void A_promise_of_protection_that_orch_would_not_keep_stops_the_start(string key, string value) =>
        Assert.Contains($": {key}", Assert.Single(Load($"{{\"{key}\": {value}}}").Problems).Where, StringComparison.Ordinal);

    [Theory]
    [InlineData("default-network-opts", """{"overlay": {"com.docker.network.driver.mtu": "1400"}}""")]
    [InlineData("default-runtime", "\"nvidia\"")]
    public void Other_values_of_those_keys_only_get_a_warning(string key, string value)
    {
        var loaded = Load($"{{\"{key}\": {value}}}");
        Assert.Empty(loaded.Problems);
        Assert.Matches($"{key}\\S* has no effect", Assert.Single(loaded.Warnings));
    }

    [Fact]
    public void The_keys_of_the_default_network_take_effect()
    {
        var loaded = Load("""{"ip": "127.0.0.1", "icc": false, "ip-masq": false}""");
        Assert.Empty(loaded.Problems);
        Assert.Equal(System.Net.IPAddress.Loopback, loaded.Options.HostAddress);
        Assert.Equal(new() { Isolated = true, KeepsSources = true }, loaded.Options.DefaultBridge);
        Assert.Null(Load("""{"ip": "0.0.0.0"}""").Options.HostAddress);
    }

    [Theory]
    [InlineData("""{"bip": "10.9.0.254/16"}""", "10.9.0.0/16 10.9.0.254 ")]
    [InlineData("""{"bip": "10.9.0.1/16", "fixed-cidr": "10.9.4.0/24"}""", "10.9.0.0/16 10.9.0.1 10.9.4.0/24")]
    [InlineData("""{"fixed-cidr": "10.9.4.0/24"}""", "10.9.4.0/24 10.9.4.1 10.9.4.0/24")]
    [InlineData("""{"bip": "", "bridge": "", "mtu": 0}""", "  ")]
    public void The_default_network_gets_the_operators_addresses(string json, string expected)
    {
        var loaded = Load(json);
        var subnet = loaded.Options.DefaultNetwork.Subnet;

        Assert.Empty(loaded.Problems);
        Assert.Equal(expected, $"{subnet?.Prefix} {subnet?.Gateway} {subnet?.Range}");
    }

    [Theory]
    [InlineData("10.1.0.5/16 10.9.0.7/16", "10.9.0.0/16 10.9.0.7")]
    [InlineData("10.1.0.5/16 fd00::1/64", "10.9.3.0/24 10.9.3.1")]
    public void A_range_belongs_to_the_subnet_of_an_existing_bridge_that_contains_it(string addresses, string expected)
    {
        var loaded = Load("""{"bridge": "br0", "fixed-cidr": "10.9.3.0/24"}""");
        var subnet = loaded.Options.DefaultNetwork.WithBridgeAddresses(addresses.Split(' ')).Subnet;

        Assert.Empty(loaded.Problems);
        Assert.Equal(expected, $"{subnet?.Prefix} {subnet?.Gateway}");
    }

    [Fact]
    public void Gateways_default_options_and_the_switch_for_CDI_are_read()
    {
        var loaded = Load("""
            {"bip": "10.9.0.1/16", "default-gateway": "10.9.0.254", "host-gateway-ips": ["192.0.2.1", "fd00::1"],
             "default-network-opts": {"bridge": {"com.docker.network.driver.mtu": "1400"}}, "features": {"cdi": false}}
            """);
        var network = loaded.Options.DefaultNetwork;

        Assert.Empty(loaded.Problems);
        Assert.Empty(loaded.Warnings);
        Assert.Equal("10.9.0.254", Assert.Single(network.Routers).ToString());
        Assert.Equal(["10.9.0.1"], network.HostGateways);
        Assert.Equal(["192.0.2.1", "fd00::1"], loaded.Options.Containers.AddTo(new(), network.HostGateways).HostGateways);
        Assert.Equal("1400", network.NetworkDefaults.Options["com.docker.network.driver.mtu"]);
        Assert.Empty(loaded.Options.Devices.CdiDirectories);
    }

    [Theory]
    [InlineData("default-gateway", "\"fd00::1\"")]
    [InlineData("default-gateway", "5")]
    [InlineData("default-gateway-v6", "\"10.0.0.1\"")]
    [InlineData("host-gateway-ips", """["192.0.2.1", "192.0.2.2"]""")]
    [InlineData("host-gateway-ips", """["gate"]""")]
    [InlineData("features", """{"cdi": "yes"}""")]
    [InlineData("features", "[]")]
    [InlineData("default-network-opts", "\"bridge\"")]
    [InlineData("default-network-opts", """{"bridge": {"com.docker.network.driver.mtu": 1400}}""")]
    [InlineData("default-network-opts", """{"bridge": {"com.docker.network.driver.mtu": "5"}}""")]
    [InlineData("default-network-opts", """{"bridge": {"com.docker.network.bridge.name": "br0"}}""")]
    public void An_invalid_value_that_a_released_version_ignored_gets_a_warning(string key, string value)
    {
        var loaded = Load($"{{\"{key}\": {value}}}");

        Assert.Empty(loaded.Problems);
        Assert.Matches($"{key}\\S* has no effect", Assert.Single(loaded.Warnings));
    }

    [Fact]
    public void An_invalid_default_option_does_not_cost_the_valid_ones()
    {
        var loaded = Load("""{"default-network-opts": {"bridge": {"typo": "1", "com.docker.network.bridge.enable_icc": "false"}}}""");

        Assert.Empty(loaded.Problems);
        Assert.Contains("'typo=1'", Assert.Single(loaded.Warnings), StringComparison.Ordinal);
        Assert.Equal(["com.docker.network.bridge.enable_icc"], loaded.Options.DefaultNetwork.NetworkDefaults.Options.Keys);
    }

    [Fact]
    public void An_invalid_default_option_in_a_flag_is_refused() =>
        Assert.Equal("--default-network-opt", Assert.Single(Load("{}", ("default-network-opts.bridge", ["bridge=typo=1"])).Problems).Where);

    [Fact]
    public void The_default_network_takes_the_IPv6_subnet_of_an_existing_bridge()
    {
        var network = Load("""{"bridge": "br0", "ipv6": true}""").Options.DefaultNetwork
            .WithBridgeAddresses(["10.1.0.5/16", "fe80::1/64", "fd00:7::88/64"]);

        Assert.Equal("fd00:7::/64 fd00:7::88", $"{network.Subnet6?.Prefix} {network.Subnet6?.Gateway}");
    }

    [Theory]
    [InlineData("fe80::/64", "fd00:7::88/64 fe80::5/64", "fe80::/64 fe80::5 fe80::/64")]
    [InlineData("fe80:7::/64", "fe80::5/64 fe80:7::88/56", "fe80:7::/56 fe80:7::88 fe80:7::/64")]
    [InlineData("fd00:7::/64", "fe80::5/64", "fd00:7::/64 fd00:7::1 fd00:7::/64")]
    [InlineData("fd00:8::/64", "fe80::5/64 fd00:7::88/64", "fd00:8::/64 fd00:8::1 fd00:8::/64")]
    public void An_IPv6_range_is_in_a_subnet_of_the_bridge_or_is_a_further_one(string range, string addresses, string expected)
    {
        var network = Load($$"""{"bridge": "br0", "ipv6": true, "fixed-cidr-v6": "{{range}}"}""").Options.DefaultNetwork
            .WithBridgeAddresses(addresses.Split(' '));
        var subnet = network.Subnet6!;

        Assert.Equal(expected, $"{subnet.Prefix} {subnet.Gateway} {subnet.Range}");
    }

    [Theory]
    [InlineData("/batch", 0)]
    [InlineData("batch/nightly", 0)]
    [InlineData("../batch", 1)]
    [InlineData("docker.slice", 1)]
    public void A_cgroup_parent_may_be_relative_but_stays_below_the_root(string parent, int problems) =>
        Assert.Equal(problems, Load("{}", ("cgroup-parent", [parent])).Problems.Length);

    [Fact]
    public void A_reload_changes_the_defaults_of_shared_memory_and_its_event_shows_them()
    {
        var after = Load("""{"default-shm-size": "128M", "default-ipc-mode": "shareable"}""");

        var shown = SettingsReload.Event("id", "box", after.Options.Engine).Actor.Attributes;

        Assert.Equal(["default-ipc-mode", "default-shm-size"], SettingsPlan.Reload(Load("{}").Values, after.Values).Live);
        Assert.Equal(("shareable", "134217728"), (shown["default-ipc-mode"], shown["default-shm-size"]));
    }

    [Fact]
    public void Wrong_defaults_of_networks_and_containers_are_all_named()
    {
        var loaded = Load("""
            {"bip": "10.9.0.0/16", "fixed-cidr": "10.8.0.0/24", "mtu": 5, "bridge": "a/b", "default-ipc-mode": "host",
             "default-cgroupns-mode": "none", "default-shm-size": "much", "host-gateway-ip": "gate", "default-stop-timeout": -2}
            """);

        Assert.Equal(
            "bip fixed-cidr mtu bridge default-ipc-mode default-cgroupns-mode default-shm-size host-gateway-ip default-stop-timeout",
            string.Join(' ', loaded.Problems.Select(p => p.Where.Split(' ')[^1])));
    }

    [Fact]
    public void All_problems_are_named_at_once_with_their_places()
    {
        var loaded = Load("""
            {
              "debug": "yes",
              "lables": ["a=b"],
              "labels": ["novalue"],
              "log-opts": {"max-file": 3},
              "debug": true,
              "iptables": false,
              "proxies": {"htp-proxy": "x"},
              "max-concurrent-uploads": 1.5
            }
            """);
        Assert.Equal(
            [
                "daemon.json:2:3: debug: must be true or false",
                "daemon.json:3:3: lables: is not a setting of the daemon, did you mean 'labels'?",
                "daemon.json:5:3: log-opts: must be an object whose values are texts in quotes: {\"max-size\": \"10m\"}",
                "daemon.json:6:3: debug: is set twice, first in line 2",
                "daemon.json:7:3: iptables: orch always sets its own packet rules, and they open published ports in the host's firewall",
                "daemon.json:8:15: proxies.htp-proxy: is not a setting of the daemon, did you mean 'proxies.http-proxy'?",
                "daemon.json:9:3: max-concurrent-uploads: must be a whole number",
                "daemon.json:4:13: labels: 'novalue' is not key=value",
            ],
            loaded.Problems.Select(p => p.ToString()));
    }

    [Theory]
    [InlineData("{\n  \"debug\": true,\n}", "daemon.json:3:1: is not valid JSON")]
    [InlineData("{\"debug\": tru}", "daemon.json:1:")]
    [InlineData("[]", "daemon.json:1:1: must be an object")]
    [InlineData("{} x", "daemon.json:1:4: is not valid JSON")]
    public void A_broken_file_is_refused_with_the_place(string json, string begins) =>
        Assert.StartsWith(begins, Assert.Single(Load(json).Problems).ToString(), StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData(" \n")]
    [InlineData("{}")]
    [InlineData("{\"labels\": null, \"features\": {}}")]
    public void A_file_without_settings_changes_nothing(string json)
    {
        var loaded = Load(json);
        Assert.Empty(loaded.Problems);
        Assert.Empty(loaded.Warnings);
        Assert.Empty(loaded.Values);
    }

    [Fact]
    public void A_flag_wins_over_the_file_and_the_operator_learns_it()
    {
        var loaded = Load("""{"labels": ["a=file", "b=file"], "log-level": "warn"}""", ("labels", ["a=flag"]), ("debug", ["true"]));
        Assert.Equal(["a=flag"], loaded.Options.Labels);
        Assert.Equal("warn", loaded.Options.LogLevel);
        Assert.True(loaded.Options.Debug);
        Assert.Equal(["daemon.json:1:12: labels is set both as a flag and in the configuration file: the flag wins"], loaded.Warnings);
    }

    [Fact]
    public void A_flags_problem_names_the_flag()
    {
        var loaded = Load("""{"labels": ["a=file"]}""", ("labels", ["novalue"]), ("max-concurrent-downloads", ["three"]));
        Assert.Equal(["--max-concurrent-downloads: 'three' is not a whole number", "--label: 'novalue' is not key=value"],
            loaded.Problems.Select(p => p.ToString()));
    }

    [Fact]
    public void A_reload_separates_live_settings_from_those_that_need_a_restart()
    {
        var before = Load("""{"labels": ["a=1"], "log-driver": "json-file", "debug": true}""");
        var after = Load("""{"labels": ["a=2"], "log-driver": "none", "debug": true, "registry-mirrors": ["https://m.example"]}""");
        var plan = SettingsPlan.Reload(before.Values, after.Values);
        Assert.Equal(["labels", "registry-mirrors"], plan.Live);
        Assert.Equal(["log-driver"], plan.AfterRestart);
    }

    [Fact]
    public void Every_setting_has_a_key_and_a_flag_of_its_own()
    {
        Assert.Equal(DaemonSettings.All.Length, DaemonSettings.All.Select(s => s.Key).Distinct(StringComparer.Ordinal).Count());
        Assert.Equal(DaemonSettings.All.Length, DaemonSettings.All.Select(s => s.Flag).Distinct(StringComparer.Ordinal).Count());
        Assert.DoesNotContain(DaemonSettings.All, s => IgnoredDockerSettings.Names.Contains(s.Key));
    }
}
