using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class UnresolvedTagsTests
{
    private readonly RecordingLogger<UnresolvedTags> log = new();

    [Fact]
    public async Task A_pulled_tag_is_asked_for_once_for_each_template_and_not_for_a_restart_or_a_built_image()
    {
        var tags = new UnresolvedTags(image => image == "pulled", (_, _, _) => Task.CompletedTask, log);
        Assert.Equal((true, false), (tags.IsDue(TaskOf("pulled")), tags.IsDue(TaskOf("built"))));

        await tags.RefreshAsync(TaskOf("pulled"), RegistryAuth.Anonymous, TestContext.Current.CancellationToken);

        Assert.Equal((false, true), (tags.IsDue(TaskOf("pulled")), tags.IsDue(TaskOf("pulled", forced: 1))));
        Assert.False(tags.IsDue(TaskOf("pulled", forced: 1) with { NotBefore = DateTimeOffset.UnixEpoch }));
    }

    [Fact]
    public async Task A_registry_that_fails_leaves_the_task_with_the_copy_of_its_host()
    {
        var tags = new UnresolvedTags(_ => true, (_, _, _) => throw new ImageException(ImageFault.Unreachable, "no route"), log);
        await tags.RefreshAsync(TaskOf("pulled"), RegistryAuth.Anonymous, TestContext.Current.CancellationToken);
        Assert.Contains("no route", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    private static ServiceTask TaskOf(string image, ulong forced = 0) => new()
    {
        Id = new("t"), ServiceId = new("s"), Spec = new() { ContainerSpec = new() { Image = image }, ForceUpdate = forced },
    };
}
