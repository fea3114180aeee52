using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

public sealed class DiskPauseTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task The_node_resumes_its_own_pause_and_leaves_that_of_a_person()
    {
        await using var host = await new FakeHost().StartAsync();
        var containers = host.Containers;
        var id = (await containers.CreateAsync(new() { Image = "app:1" }, "web", None)).Id;
        await containers.StartAsync(id, None);

        await containers.PauseForDiskAsync(id, None);
        Assert.Equal((true, true), State());
        await containers.ResumeForDiskAsync(id, None);
        Assert.Equal((false, false), State());

        await containers.PauseForDiskAsync(id, None);
        await containers.UnpauseAsync(id, None);
        Assert.Equal((false, true), State());
        await containers.PauseAsync(id, None);
        await Assert.ThrowsAsync<ContainerConflictException>(() => containers.PauseForDiskAsync(id, None));
        await containers.ResumeForDiskAsync(id, None);
        Assert.Equal((true, false), State());

        (bool, bool) State() => (containers.TryFind(id)!.State.Paused, containers.TryFind(id)!.State.PausedForDisk);
    }
}
