using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The steps with which an operator ends the faults of a <see cref="DatabaseLab"/>.</summary>
internal static class Recovery
{
    /// <summary>Repairs the network and the disks, and starts the nodes that are not dead.</summary>
    internal static void Heal(DatabaseLab db)
    {
        db.Isolated.Clear();
        db.Lab.Heal();
        db.Nodes.ForEach(node => db.Lab.Act(node.Device.Repair));
        db.Nodes.FindAll(node => !node.HasDaemon && !node.IsDead).ForEach(node => node.Start());
    }

    /// <summary>
    /// Also replaces the dead nodes, and waits until the database runs. A death, or a disk that has gone back, may leave the volumes
    /// without any copy that takes over by itself.
    /// </summary>
    internal static void Complete(DatabaseLab db)
    {
        Heal(db);
        foreach (var dead in db.Nodes.FindAll(node => node.IsDead && db.Lab.State.Nodes.ContainsKey(node.Id)))
        {
            Assert.Null(db.Lab.Do(now => new RemoveNode(dead.Id, Force: true) { At = now }).Refusal);
            db.AddNode(db.Nodes[^1].Number + 1);
        }

        db.Lab.RunFor(TimeSpan.FromSeconds(60));
        var isLost = db.Primary.IsDead || db.Lab.State.Volumes.Values.Any(volume => volume.Status.Error is not null);
        foreach (var volume in isLost ? SimulatedNode.Volumes : [])
            db.Lab.Do(now => new AbandonVolume(volume) { At = now });
        db.Rest();
        db.CheckDisks();
    }
}
