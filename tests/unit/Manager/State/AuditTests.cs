using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class AuditTests
{
    private readonly Scene scene = new();

    private ImmutableArray<string> Trail => [.. scene.State.Audit.Records.Select(r => $"{r.By}: {r.Type} {r.Action} {r.Name}")];

    private T By<T>(T command, string? client = "CN=alice") where T : Command => command with { By = client, Rules = ApplyRules.Newest };

    [Fact]
    public void Each_object_that_a_client_changes_is_noted_once()
    {
        scene.Do(By(new CreateSecret("k1", new SecretSpec { Name = "key", Data = [1, 2] }) { At = scene.Now }));
        scene.Do(By(new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now }, "root"));
        scene.Do(By(new RemoveService(new("web")) { At = scene.Now }));
        Assert.Equal(["CN=alice: secret create key", "root: service create web", "CN=alice: service remove web"], Trail);
        Assert.Equal(scene.State.Index, scene.State.Audit.Records.Last().Index);
    }

    [Fact]
    public void Refused_commands_and_the_clusters_own_work_leave_no_trace()
    {
        scene.Do(By(new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now }, client: null));
        scene.Do(By(new RemoveService(new("none")) { At = scene.Now }));
        Assert.Empty(Trail);
    }

    [Fact]
    public void Managers_of_older_releases_get_no_trail_that_they_cannot_read()
    {
        scene.Do(new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now, By = "root", Rules = 0 });
        Assert.Empty(Trail);
    }

    [Fact]
    public async Task The_trail_is_bounded_and_survives_a_snapshot()
    {
        var trail = Enumerable.Range(1, AuditTrail.Capacity + 5)
            .Aggregate(AuditTrail.Empty, (t, i) => t.Add(new((ulong)i, scene.Now, "root", "service", "update", "s", "web")));
        Assert.Equal((AuditTrail.Capacity, 6UL), (trail.Records.Count(), trail.Records.Peek().Index));
        var state = scene.State with { Audit = trail };
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(state).SelectMany(line => line)]);
        Assert.Equal(trail.Records, (await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken)).Audit.Records);
    }
}
