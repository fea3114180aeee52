using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Simulation.Versions;

/// <summary>The promises about images, logins, secrets and histories, stated without the steps that keep them.</summary>
internal static class VersionInvariants
{
    /// <summary>A request that replaces a service's tasks gives them the tag's present digest; any other keeps their image.</summary>
    /// <param name="digest">Null: no registry was asked, or none responded.</param>
    internal static void TagsAreResolvedOnce(ClusterState before, ClusterState after, string? digest)
    {
        foreach (var service in after.ServiceIndex.ByName.Values)
        {
            var (old, now) = (before.Services.GetValueOrDefault(service.Id)?.Spec.TaskTemplate, service.Spec.TaskTemplate);
            var isSameTag = old?.ContainerSpec!.Image == now.ContainerSpec!.Image;
            var isReplaced = !isSameTag || !ServiceReferences.PayloadsOf(old).SequenceEqual(ServiceReferences.PayloadsOf(now));
            Assert.Equal((isReplaced ? digest : null) ?? (isSameTag ? old!.ImageDigest : null), now.ImageDigest);
        }
    }

    internal static void Check(ClusterState state)
    {
        foreach (var node in state.Nodes.Keys)
            NodeGetsWhatItsTasksNeed(state, [.. state.Tasks.OnNode(node).Where(t => t.IsLive && !t.Status.State.IsTerminal())]);
        Assert.All(state.ServiceHistories.Values, history => Assert.InRange(history.Revisions.Count, 1, ServiceHistory.MaxRevisions));
        Assert.All(state.StackHistories.Values, history => Assert.InRange(history.Revisions.Count, 1, ServiceHistory.MaxRevisions));

        // Exactly the versions of secrets that something can use are kept.
        var members = state.StackHistories.Values.SelectMany(h => h.Revisions.SelectMany(r => h.ItemsAt(r.Stamp.Number).Values)).ToList();
        var needed = state.Services.Values.SelectMany(s => new[] { s.Spec, s.PreviousSpec })
            .Concat(state.ServiceHistories.Values.SelectMany(h => h.Revisions).Select(r => r.Spec))
            .Concat(members.Select(m => m.Service?.Spec)).Select(spec => spec?.TaskTemplate)
            .Concat(state.Tasks.Scan().Where(t => t.Status.State == TaskState.Running || (t.IsLive && !t.Status.State.IsTerminal()))
                .Select(t => t.Spec))
            .SelectMany(ServiceReferences.PayloadsOf).Concat(members.Where(m => m.Service is null).Select(m => m.Id));
        Assert.Equal(
            needed.Except(state.Secrets.Keys).Order(StringComparer.Ordinal), state.RetiredPayloads.Keys.Order(StringComparer.Ordinal));
    }

    private static void NodeGetsWhatItsTasksNeed(ClusterState state, List<ServiceTask> tasks)
    {
        var plan = PayloadPlan.Plan(state, tasks, []);
        var node = NodePayloads.None.After(new() { SessionId = "s", Sequence = 1, Secrets = plan.Secrets, Logins = plan.Logins });
        var specs = new AssignedSpecs();
        foreach (var task in tasks)
        {
            var (tag, sent) = (task.Spec.ContainerSpec!.Image, specs.Complete(state, task));
            Assert.Equal(task.Spec.ImageDigest is { } digest ? $"{tag}:latest@{digest}" : tag, sent.Spec.ContainerSpec!.Image);
            Assert.All(ServiceReferences.PayloadsOf(task.Spec), id => Assert.Contains(id, node.Secrets.Keys));

            // The user's name is the repository that the login was given for.
            var user = node.LoginOf(sent).Username;
            if (state.ServiceHistories[task.ServiceId].Revisions.Any(r => r.Spec.TaskTemplate.ContainerSpec!.Image == tag))
                Assert.Equal(tag, user);
            else if (user is not null)
                Assert.Equal(tag.Split('/')[0], user.Split('/')[0]);
        }
    }
}
