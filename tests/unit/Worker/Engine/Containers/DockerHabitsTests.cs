using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

/// <summary>Requests that programs written for Docker make, and the results that they expect.</summary>
public sealed class DockerHabitsTests
{
    private const string Mac = "02:00:00:aa:bb:cc";
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly HostNetwork Lan = new() { Id = "0123456789abcdef", Name = "lan" };

    private static ContainerCreateRequest Request(HostConfig? host = null) => new() { Image = "app:1", HostConfig = host };

    [Fact]
    public async Task A_kill_ends_a_crash_loop_and_the_wait_for_it()
    {
        await using var host = await new FakeHost().StartAsync();
        var made = await host.Containers.CreateAsync(Request(new() { RestartPolicy = new() { Name = "always" } }), "web", None);
        await host.Containers.StartAsync("web", None);
        host.Runtime.Refusal = new("the program is gone"); // so that it never runs when the kill comes
        host.Runtime.Exit(made.Id, 1);
        await FakeHost.UntilAsync(() => host.Containers.Inspect("web").State.Restarting, "it waits for its restart");
        var ended = host.Containers.WaitAsync("web", WaitCondition.NotRunning, None);

        await host.Containers.KillAsync("web", "HUP", None);
        Assert.False(host.Containers.TryFind("web")!.State.StoppedByUser);
        await host.Containers.KillAsync("web", null, None);

        await ended;
        Assert.Equal(ContainerRunState.Exited, host.Containers.Inspect("web").State.Status);
    }

    [Theory]
    [InlineData("default")]
    [InlineData("lan")]
    [InlineData("0123456789")]
    public async Task The_container_wide_MAC_address_goes_to_the_network_of_the_mode(string mode)
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(Lan, None);
        var made = await host.Containers.CreateAsync(Request(new() { NetworkMode = mode }) with { MacAddress = Mac }, "web", None);

        await host.Containers.StartAsync("web", None);

        Assert.Equal("020000AABBCC", host.Networks.Attached[made.Id].Endpoints.Single().Mac?.ToString());
    }

    [Fact]
    public async Task Two_MAC_addresses_for_one_interface_are_refused()
    {
        await using var host = await new FakeHost().StartAsync();
        var endpoints = new Dictionary<string, EndpointSettings?>(StringComparer.Ordinal) { ["bridge"] = new() { MacAddress = Mac } };
        var request = Request() with { NetworkingConfig = new() { EndpointsConfig = endpoints } };

        await Assert.ThrowsAsync<InvalidContainerException>(
            () => host.Containers.CreateAsync(request with { MacAddress = "02:00:00:00:00:01" }, "web", None));
        await host.Containers.CreateAsync(request with { MacAddress = Mac }, "web", None);

        Assert.Equal(Mac, host.Containers.Inspect("web").Config.MacAddress);
    }

    [Fact]
    public async Task A_network_may_be_created_after_its_container()
    {
        await using var host = await new FakeHost().StartAsync();
        var made = await host.Containers.CreateAsync(Request(new() { NetworkMode = "lan" }), "web", None);

        Assert.Equal(["network lan not found: create it before the container starts"], made.Warnings);
        var refused = await Assert.ThrowsAsync<ContainerStartException>(() => host.Containers.StartAsync("web", None));
        Assert.Equal("network lan not found", refused.Message);
        await host.Networks.EnsureNetworkAsync(Lan, None);
        Assert.True(await host.Containers.StartAsync("web", None));
    }

    [Fact]
    public async Task The_owner_of_a_joined_network_may_be_created_later_but_not_that_of_joined_processes()
    {
        await using var host = await new FakeHost().StartAsync();
        await Assert.ThrowsAsync<InvalidContainerException>(
            () => host.Containers.CreateAsync(Request(new() { PidMode = "container:vpn" }), "web", None));
        await host.Containers.CreateAsync(Request(new() { NetworkMode = "container:vpn" }), "web", None);
        await host.Containers.CreateAsync(Request(), "vpn", None);

        await host.Containers.StartAsync("vpn", None);

        Assert.True(await host.Containers.StartAsync("web", None));
    }

    [Fact]
    public async Task A_removed_limit_of_processes_is_shown_as_zero_and_older_clients_remove_none()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Containers.CreateAsync(Request(new() { PidsLimit = 20 }), "web", None);

        await host.Containers.UpdateAsync("web", OlderClients.Read(new() { PidsLimit = 0 }, new(1, 39)), None);
        Assert.Equal(20, host.Containers.Inspect("web").HostConfig.PidsLimit);
        await host.Containers.UpdateAsync("web", OlderClients.Read(new() { PidsLimit = -1 }, new(1, 40)), None);
        Assert.Equal(0, host.Containers.Inspect("web").HostConfig.PidsLimit);
    }

    [Fact]
    public async Task Older_clients_find_the_short_id_among_the_aliases()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(Lan, None);
        var made = await host.Containers.CreateAsync(Request(), "web", None);
        await host.Containers.ConnectAsync("web", "lan", new() { Aliases = ["api"] }, None);

        IReadOnlyList<string> Aliases(int minor, string network) =>
            OlderClients.Show(host.Containers.Inspect("web"), new(1, minor)).NetworkSettings.Networks[network].Aliases;

        Assert.Equal(["api", made.Id[..12]], Aliases(44, "lan"));
        Assert.Equal(["api"], Aliases(45, "lan"));
        Assert.Empty(Aliases(44, "bridge"));
    }

    [Fact]
    public async Task A_restart_policy_for_a_container_that_removes_itself_is_a_conflict()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Containers.CreateAsync(Request(new() { AutoRemove = true }), "web", None);

        await Assert.ThrowsAsync<ContainerConflictException>(
            () => host.Containers.UpdateAsync("web", new() { RestartPolicy = new() { Name = "always" } }, None));
    }

    [Fact]
    public async Task A_negative_size_of_shared_memory_is_refused()
    {
        await using var host = await new FakeHost().StartAsync();

        var refused = await Assert.ThrowsAsync<InvalidContainerException>(
            () => host.Containers.CreateAsync(Request(new() { ShmSize = -1 }), "web", None));

        Assert.Equal("HostConfig.ShmSize", refused.Problems.Single().Where);
    }

    [Fact]
    public async Task An_attached_client_learns_of_the_end_only_when_the_exit_code_can_be_read()
    {
        await using var host = await new FakeHost().StartAsync();
        var made = await host.Containers.CreateAsync(Request(), "job", None);
        await using var attachment = await host.Containers.AttachAsync("job", None);
        await host.Containers.StartAsync("job", None);
        Assert.False(attachment.RunEnded.IsCompleted);

        host.Runtime.Exit(made.Id, 7);
        await attachment.RunEnded;

        Assert.True(host.Containers.Inspect("job").State is { Running: false, ExitCode: 7 });
    }

    [Theory]
    [InlineData("container", "", "container:<name|id>")]
    [InlineData("container:", "", "container:<name|id>")]
    [InlineData("host", Mac, "mac-address and the network mode")]
    public async Task A_network_mode_that_cannot_work_is_refused_at_the_creation(string mode, string mac, string words)
    {
        await using var host = await new FakeHost().StartAsync();
        var endpoints = new Dictionary<string, EndpointSettings?>(StringComparer.Ordinal) { [mode] = new() { MacAddress = mac } };
        var request = Request(new() { NetworkMode = mode }) with { NetworkingConfig = new() { EndpointsConfig = endpoints } };

        var refused = await Assert.ThrowsAsync<InvalidContainerException>(() => host.Containers.CreateAsync(request, null, None));

        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "lan")]
    [InlineData("bridge", "bridge lan")]
    public async Task A_request_without_a_mode_gets_only_the_networks_that_it_names(string? mode, string expected)
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(Lan, None);
        var endpoints = new Dictionary<string, EndpointSettings?>(StringComparer.Ordinal) { ["lan"] = new() };
        await host.Containers.CreateAsync(
            Request(new() { NetworkMode = mode }) with { NetworkingConfig = new() { EndpointsConfig = endpoints } }, "web", None);

        await host.Containers.StartAsync("web", None);

        var joined = host.Containers.Inspect("web").NetworkSettings.Networks.Keys;
        Assert.Equal(expected, string.Join(' ', joined.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task A_monitor_that_finds_a_new_cgroup_can_wait_until_its_container_is_shown_as_running()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Containers.CreateAsync(Request(), "web", None);
        Task<bool>? seen = null;
        host.Runtime.OnStart = () => seen = IsRunningAsync();

        await host.Containers.StartAsync("web", None);

        Assert.True(await seen!);

        async Task<bool> IsRunningAsync()
        {
            await host.Containers.TryFind("web")!.Launched;
            return host.Containers.Inspect("web").State.Running;
        }
    }

    [Fact]
    public async Task The_daemons_defaults_reach_a_container_that_has_no_settings_of_its_own()
    {
        var defaults = new ContainerDefaults
        {
            CgroupnsMode = "host", StopTimeout = 3, HostGateways = ["192.0.2.9"], Seccomp = "unconfined",
        };
        await using var host = await new FakeHost(
            wrap: s => s with { Facts = s.Facts with { Defaults = defaults }, CurrentDefaults = () => new(ShmSize: 1 << 20) }).StartAsync();
        var plain = await host.Containers.CreateAsync(Request(new() { ExtraHosts = ["gate:host-gateway"] }), "plain", None);
        var own = await host.Containers.CreateAsync(
            Request(new() { CgroupnsMode = "private", ShmSize = 4096, SecurityOpt = ["seccomp=builtin"] }) with { StopTimeout = 0 },
            "own", None);

        await host.Containers.StartAsync("plain", None);
        await host.Containers.StartAsync("own", None);

        string Settings(string id)
        {
            var (shown, request) = (host.Containers.Inspect(id), host.Runtime.Requests[id]);
            return $"{shown.HostConfig.CgroupnsMode} {shown.HostConfig.ShmSize} {shown.Config.StopTimeout} {request.SeccompUnconfined}";
        }

        Assert.Equal("host 1048576 3 True", Settings(plain.Id));
        Assert.Equal("private 4096 0 False", Settings(own.Id));
        var hosts = await File.ReadAllTextAsync(host.Containers.Inspect("plain").HostsPath, None);
        Assert.Contains("192.0.2.9\tgate\n", hosts, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reloaded_defaults_reach_only_new_containers()
    {
        var defaults = new ReloadableDefaults();
        await using var host = await new FakeHost(wrap: s => s with { CurrentDefaults = () => defaults }).StartAsync();
        await host.Containers.CreateAsync(Request(), "old", None);

        defaults = new("shareable", 4096);
        await host.Containers.CreateAsync(Request(), "new", None);

        Assert.True(host.Containers.Inspect("old").HostConfig is { IpcMode: "private", ShmSize: 64 << 20 });
        Assert.True(host.Containers.Inspect("new").HostConfig is { IpcMode: "shareable", ShmSize: 4096 });
    }

    [Fact]
    public async Task Inspect_shows_the_default_ulimits_that_a_container_does_not_replace()
    {
        Ulimit[] defaults = [new() { Name = "nofile", Soft = 300, Hard = 400 }, new() { Name = "core", Soft = 1, Hard = 1 }];
        await using var host = await new FakeHost(wrap: s => s with { Facts = s.Facts with { DefaultUlimits = defaults } }).StartAsync();

        await host.Containers.CreateAsync(Request(new() { Ulimits = [new() { Name = "nofile", Soft = 42, Hard = 42 }] }), "web", None);

        Assert.Equal(["core=1", "nofile=42"], host.Containers.Inspect("web").HostConfig.Ulimits.Select(u => $"{u.Name}={u.Soft}"));
    }

    [Fact]
    public async Task The_first_client_of_a_daemon_sees_the_containers_that_their_policy_starts()
    {
        var first = await new FakeHost().StartAsync();
        await first.Containers.CreateAsync(Request(new() { RestartPolicy = new() { Name = "always" } }), "web", None);
        await first.Containers.StartAsync("web", None);
        await first.Containers.StopAsync("web", TimeSpan.Zero, null, None);
        await first.StopDaemonAsync();

        await using var second = await new FakeHost(first.Root, first.Runtime).StartAsync();
        await PolicyRestarts.WaitAsync(second.Containers, new FakeTimeProvider(), None);

        Assert.True(second.Containers.Inspect("web").State.Running);
    }

    [Fact]
    public async Task A_slow_start_by_policy_delays_the_API_only_for_a_limited_time()
    {
        var first = await new FakeHost().StartAsync();
        await first.Containers.CreateAsync(Request(new() { RestartPolicy = new() { Name = "always" } }), "web", None);
        await first.Containers.StartAsync("web", None);
        await first.Containers.StopAsync("web", TimeSpan.Zero, null, None);
        await first.StopDaemonAsync();
        using var mayStart = new ManualResetEventSlim();
        first.Runtime.OnStart = () => mayStart.Wait(TestTimeout.Default);
        await using var second = await new FakeHost(first.Root, first.Runtime).StartAsync();
        var time = new FakeTimeProvider();

        var waiting = PolicyRestarts.WaitAsync(second.Containers, time, None);
        Assert.False(waiting.IsCompleted);
        time.Advance(PolicyRestarts.MaxWait);
        await waiting;

        Assert.False(second.Containers.Inspect("web").State.Running);
        mayStart.Set();
    }

    [Theory]
    [InlineData("bridge")]
    [InlineData("host")]
    [InlineData("none")]
    public async Task An_alias_on_a_predefined_network_is_refused_before_anything_else(string network)
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Containers.CreateAsync(Request(new() { NetworkMode = "none" }), "web", None);

        var refused = await Assert.ThrowsAsync<InvalidContainerException>(
            () => host.Containers.ConnectAsync("web", network, new() { Aliases = ["a"] }, None));

        Assert.Contains("network-scoped alias is supported only", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refusals_have_the_phrases_that_clients_match()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Containers.CreateAsync(Request(new() { NetworkMode = "host" }), "web", None);

        await RefusedAsync(() => host.Containers.CreateAsync(new(), null, None), "config cannot be empty");
        await RefusedAsync(() => host.Containers.CreateAsync(new() { HostConfig = new() }, null, None), "no command specified");
        await RefusedAsync(() => host.Containers.ConnectAsync("web", "host", null, None), "cannot connect container to host network");
        await RefusedAsync(() => host.Containers.DisconnectAsync("web", "host", None), "cannot disconnect container from host network");

        static async Task RefusedAsync(Func<Task> call, string words) =>
            Assert.Contains(words, (await Assert.ThrowsAsync<InvalidContainerException>(call)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_without_a_mode_publishes_its_ports_by_the_network_that_it_names()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(Lan, None);
        var endpoints = new Dictionary<string, EndpointSettings?>(StringComparer.Ordinal) { ["lan"] = new() };
        var ports = new Dictionary<string, IReadOnlyList<PortBinding>>(StringComparer.Ordinal)
        {
            ["80/tcp"] = [new() { HostPort = "8080" }],
        };
        var made = await host.Containers.CreateAsync(
            Request(new() { PortBindings = ports }) with { NetworkingConfig = new() { EndpointsConfig = endpoints } }, "web", None);

        await host.Containers.StartAsync("web", None);

        var attached = host.Networks.Attached[made.Id];
        Assert.Equal((Lan.Id, 8080), (Assert.Single(attached.Endpoints).NetworkId, Assert.Single(attached.HostPorts).HostPort));
    }
}
