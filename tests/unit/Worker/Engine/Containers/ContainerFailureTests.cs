using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

/// <summary>
/// Each dependency of a container fails once, with an unexpected exception: its supervisor's loop goes on, and every caller gets a result.
/// </summary>
public sealed class ContainerFailureTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    public static TheoryData<string, string> Work =>
    [
        .. FaultyProxy<IRuntime>.FailableMethods.Select(m => (nameof(IRuntime), m)),
        .. FaultyProxy<INetworks>.FailableMethods.Select(m => (nameof(INetworks), m)),
        .. FaultyProxy<IImageLayers>.FailableMethods.Select(m => (nameof(IImageLayers), m)),
    ];

    [Theory]
    [MemberData(nameof(Work))]
    public async Task A_container_can_be_restarted_and_removed_after_any_failure(string part, string method)
    {
        var armed = false;
        await using var host = new FakeHost(wrap: services => part switch
        {
            nameof(IRuntime) => services with { Runtime = FaultyProxy<IRuntime>.Wrap(services.Runtime, method, when: () => armed) },
            nameof(INetworks) => services with { Networks = FaultyProxy<INetworks>.Wrap(services.Networks, method, when: () => armed) },
            _ => services with { Images = FaultyProxy<IImageLayers>.Wrap(services.Images, method, when: () => armed) },
        });
        host.Runtime.OnExec = (_, launch) => Ended(launch);
        await host.StartAsync();
        var request = new ContainerCreateRequest
        {
            Image = "app:1", HostConfig = new HostConfig { RestartPolicy = new ContainerRestartPolicy { Name = "always" } },
            Healthcheck = new HealthConfig { Test = ["CMD", "true"], Interval = TimeSpan.FromMilliseconds(20) },
        };
        var id = (await host.Containers.CreateAsync(request, "web", None)).Id;
        armed = true;

        await SucceedsAsync(() => host.Containers.StartAsync("web", None));
        host.Runtime.Exit(id, 1);
        await FakeHost.UntilAsync(
            () => host.Containers.Inspect("web") is { State.Running: true, RestartCount: > 0 }, "it is started again");
        await FakeHost.UntilAsync(() => host.Containers.Inspect("web").State.Health?.Log.Count > 0, "its health is checked");
        await SucceedsAsync(() => host.Containers.StopAsync("web", TimeSpan.Zero, null, None));
        await SucceedsAsync(async () =>
        {
            if (host.Containers.TryFind("web") is not null)
                await host.Containers.RemoveAsync("web", new() { Force = true, Volumes = true }, None);
        });
        Assert.Empty(host.Containers.Snapshots());
        Assert.Empty(host.Networks.Attached);
        Assert.Empty(await host.Runtime.ListAsync(None));
    }

    [Theory]
    [InlineData("config.json", "{\"Id\":\"cut o")]
    [InlineData("config.json", "{}")]
    [InlineData("config.json", "null")]
    public async Task A_container_whose_record_is_damaged_is_moved_away_with_its_data_and_the_others_are_taken_over(
        string file, string content)
    {
        var first = await new FakeHost().StartAsync();
        var damaged = (await first.Containers.CreateAsync(new() { Image = "app:1" }, "damaged", None)).Id;
        await first.Containers.CreateAsync(new() { Image = "app:1" }, "whole", None);
        await first.StopDaemonAsync();
        File.WriteAllText(Path.Combine(first.Root, "containers", damaged, "upper", "written"), "by its program");
        File.WriteAllText(Path.Combine(first.Root, "containers", damaged, file), content);

        await using var next = await new FakeHost(first.Root, first.Runtime).StartAsync();
        Assert.Equal("whole", Assert.Single(next.Containers.Snapshots()).Container.Name);
        Assert.Equal("by its program", File.ReadAllText(Path.Combine(first.Root, "unreadable", damaged, "upper", "written")));
        Assert.Contains(next.Log.Lines,
            l => l.StartsWith($"The record of container {damaged} cannot be read (config.json: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_container_whose_record_never_reached_the_disk_is_removed_and_a_damaged_state_costs_the_state_alone()
    {
        var first = await new FakeHost().StartAsync();
        var empty = (await first.Containers.CreateAsync(new() { Image = "app:1" }, "empty", None)).Id;
        var forgetful = (await first.Containers.CreateAsync(new() { Image = "app:1" }, "forgetful", None)).Id;
        await first.Containers.StartAsync("forgetful", None);
        await first.StopDaemonAsync();
        first.Runtime.Lose(forgetful);
        File.WriteAllBytes(Path.Combine(first.Root, "containers", empty, "config.json"), new byte[300]);
        File.WriteAllText(Path.Combine(first.Root, "containers", forgetful, "state.json"), "{\"Status\":");

        await using var next = await new FakeHost(first.Root, first.Runtime).StartAsync();
        Assert.Equal(ContainerRunState.Created, next.Containers.Inspect("forgetful").State.Status);
        Assert.Single(next.Containers.Snapshots());
        Assert.False(Path.Exists(Path.Combine(first.Root, "containers", empty)));
        Assert.False(Path.Exists(Path.Combine(first.Root, "unreadable")));
    }

    private static FakeExec Ended(ExecLaunch launch)
    {
        var exec = new FakeExec(launch);
        exec.End(0);
        return exec;
    }

    /// <summary>The one injected failure may be the caller's; the same call works afterwards.</summary>
    private static async Task SucceedsAsync(Func<Task> call)
    {
        using var timeout = new CancellationTokenSource(TestTimeout.Default);
        try
        {
            await call().WaitAsync(timeout.Token);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            Assert.Contains(FaultyProxy<IRuntime>.Reason, failure.Message, StringComparison.Ordinal);
            await call().WaitAsync(timeout.Token);
        }
    }
}
