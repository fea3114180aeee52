using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>The nodes reject every new task at once.</summary>
public sealed class ReplacementBackoffTests
{
    private const int Seconds = 90, RestartDelay = 5;

    private readonly PlacementScene cluster = new(3);

    public static MatrixTheoryData<string, bool> Cases =>
        new(["drain", "loss", "constraint", "crash", "stop-first", "start-first"], [false, true]);

    [Theory]
    [MemberData(nameof(Cases))]
    [InlineData("move", true)]
    public void A_slot_gets_at_most_one_task_in_each_restart_delay(string cause, bool hasVolume)
    {
        var spec = Placed(Scene.Spec("db"), new() { Constraints = ["node.labels.zone!=closed"] });
        cluster.Run(hasVolume ? Mounting(spec, "data", "volume", (VolumeLabels.Data, "follow")) : spec);
        var (scene, first) = (cluster.Scene, cluster.Scene.Tasks.Single());
        var created = new Dictionary<TaskId, ServiceTask>();
        Disturb(cause, first);
        for (var step = 0; step < Seconds * 4; step++)
        {
            scene.Settle(ApplyRules.Newest);
            foreach (var task in scene.Tasks.Where(task => task.Id != first.Id))
            {
                created[task.Id] = task;
                if (task.Status.State == TaskState.Assigned)
                    scene.Report(task, TaskState.Rejected);
            }

            scene.Obey();
            scene.Advance(0.25);
        }

        Assert.InRange(created.Count, 1, (Seconds / RestartDelay) + 2);
        // A node lets a repeated task wait for its next pull, and rejects any other one at once.
        Assert.InRange(created.Values.Count(task => task.NotBefore is null), 0, 3);
    }

    private void Disturb(string cause, ServiceTask task)
    {
        switch (cause)
        {
            case "drain": cluster.SetNode(1, node => node with { Availability = NodeAvailability.Drain }); break;
            case "loss": cluster.Cut(1); break;
            case "constraint": cluster.SetZone(1, "closed"); break;
            case "crash": cluster.Scene.Report(task, TaskState.Failed); break;
            case "move": cluster.Do(new MoveVolume("data", Id(2), 0) { At = cluster.Scene.Now }); break;
            default:
                var config = new UpdateConfig { Order = cause, FailureAction = "continue" };
                cluster.Scene.Update(task.ServiceId, spec => Scene.WithImage(spec, "web:2") with { UpdateConfig = config });
                break;
        }
    }
}
