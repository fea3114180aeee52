using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.State;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>Updates whose old version has a secret that was replaced or removed.</summary>
public sealed class SecretUpdateTests
{
    private readonly DeployScene web = new();

    public SecretUpdateTests() => Assert.Null(web.Do(new CreateSecret("old", PayloadTests.Spec("key")) { At = web.Scene.Now }));

    private string Secrets => string.Join(' ', web.Serving.Select(t => t.Spec.ContainerSpec!.Secrets[0].SecretId));

    [Fact]
    public void Slots_beside_the_canary_keep_the_secret_s_old_data_through_a_restart_and_scaling()
    {
        web.Run(Spec() with { Orch = new() { Canary = new() { Replicas = 1 } } });
        Rotate();
        web.Report(web.Serving[1], TaskState.Failed);
        web.Pass(20);
        web.Scale(3);
        Assert.Equal("new old old", Secrets);
    }

    [Fact]
    public void A_failed_update_rolls_back_to_the_secret_s_old_data()
    {
        web.Run(Spec() with { Orch = new() { Canary = new() { Replicas = 1 } } });
        Rotate();
        web.Report(web.Serving[0], TaskState.Failed);
        web.Pass(30);
        Assert.Equal((UpdateState.RollbackCompleted, "old old"), (web.State, Secrets));
    }

    [Fact]
    public void A_failed_update_pauses_if_the_secret_of_the_previous_spec_was_removed()
    {
        web.Run(Spec());
        web.Send(spec => spec with { TaskTemplate = Scene.WithImage(Scene.Spec("web"), "missing").TaskTemplate });
        Assert.Null(web.Do(new RemoveSecret("old") { At = web.Scene.Now }));
        web.Pass(30);
        Assert.Equal((UpdateState.Paused, "web:1 web:1"), (web.State, web.Images));
        Assert.EndsWith(
            "it is not rolled back, because the previous spec needs the removed secret key", web.Service.UpdateStatus!.Message,
            StringComparison.Ordinal);
    }

    private static ServiceSpec Spec() => PayloadTests.Using(Scene.Spec("web", 2), ("old", "key", "key")) with
    {
        UpdateConfig = new() { Parallelism = 1, FailureAction = "rollback" },
    };

    private void Rotate()
    {
        var version = web.Scene.State.Secrets["old"].Version.Index;
        Assert.Null(web.Do(new ReplacePayload("old", version, "new") { At = web.Scene.Now, Secret = new() { Name = "key", Data = [2] } }));
        web.Pass(20);
    }
}
