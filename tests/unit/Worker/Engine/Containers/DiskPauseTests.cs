using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

public sealed class DiskPauseTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task A_stop_reaches_a_container_that_the_node_has_paused()
    {
        await using var host = await new FakeHost().StartAsync();
        var id = (await host.Containers.CreateAsync(new() { Image = "app:1" }, "web", None)).Id;
        await host.Containers.StartAsync(id, None);
        await host.Containers.Pauses.TryPauseAsync(id, PauseCause.Folder, None);
        await host.Containers.Pauses.TryResumeAsync(id, PauseCause.Quota, None);
        Assert.True(host.Containers.TryFind(id)!.State.Paused);

        await host.Containers.StopAsync(id, null, null, None);
        Assert.Equal((false, false), (host.Containers.TryFind(id)!.IsRunning, host.Containers.TryFind(id)!.State.Paused));
    }

    [Fact]
    public async Task The_node_resumes_its_own_pause_and_leaves_that_of_a_person()
    {
        await using var host = await new FakeHost().StartAsync();
        var containers = host.Containers;
        var id = (await containers.CreateAsync(new() { Image = "app:1" }, "web", None)).Id;
        await containers.StartAsync(id, None);

        await containers.Pauses.TryPauseAsync(id, PauseCause.Disk, None);
        Assert.Equal((true, true), State());
        await containers.Pauses.TryResumeAsync(id, PauseCause.Disk, None);
        Assert.Equal((false, false), State());

        await containers.Pauses.TryPauseAsync(id, PauseCause.Disk, None);
        await containers.UnpauseAsync(id, None);
        Assert.Equal((false, true), State());
        await containers.PauseAsync(id, None);
        Assert.False(await containers.Pauses.TryPauseAsync(id, PauseCause.Disk, None));
        await containers.Pauses.TryResumeAsync(id, PauseCause.Disk, None);
        Assert.Equal((true, false), State());

        (bool, bool) State() => (containers.TryFind(id)!.State.Paused, containers.TryFind(id)!.State.PausedForDisk);
    }
}
