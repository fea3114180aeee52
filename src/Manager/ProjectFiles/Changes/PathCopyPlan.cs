using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Changes;

/// <summary>
/// Refuses a deploy that fills a new volume from a node's path while a task may still write that path. The first task that mounts the
/// volume makes the copy, and fails beside a writer. By then its predecessor has stopped, so the service would be down.
/// </summary>
internal sealed class PathCopyPlan(ClusterState before, ClusterState after, string stack)
{
    internal IEnumerable<Problem> Check() =>
        from service in after.ServiceIndex.InStack(stack)
        from mount in VolumeMounts.All(service.Spec.TaskTemplate)
        let path = PathMounts.Label(mount, PathMounts.SourceLabel)
        where path is not null && !before.Volumes.ContainsKey(mount.Source ?? "")
        group service by (Path: path, Volume: mount.Source ?? "", Node: PathMounts.Label(mount, PathMounts.NodeLabel)) into users
        let tasks = ListOwnTasks().Concat(ListOtherTasks(users.Key.Volume, users.Key.Node))
        let writers = ListWriters(users.Key.Path, tasks)
        where writers.Count > 0 && !users.All(user => IsOnlySuccessor(user, writers))
        select Refuse(users.First(), users.Key.Path, writers);

    /// <summary>An update stops a volume's writer before the next task of its slot starts. It orders no other tasks.</summary>
    private static bool IsOnlySuccessor(Service service, List<ServiceTask> writers) =>
        writers is [var writer] && writer.ServiceId == service.Id && service.Spec.Mode.Replicated is not { Replicas: > 1 };

    private IEnumerable<ServiceTask> ListOwnTasks() =>
        before.ServiceIndex.InStack(stack).SelectMany(service => WrittenData.ListWriters(before.Tasks, service.Id));

    /// <summary>Other stacks go on writing the path after the copy, so they count only for the deploy that adds the volume.</summary>
    private IEnumerable<ServiceTask> ListOtherTasks(string volume, string? node)
    {
        var mounts = before.ServiceIndex.InStack(stack).SelectMany(service => VolumeMounts.All(service.Spec.TaskTemplate));
        if (node is null || mounts.Any(mount => mount.Source == volume))
            return [];
        return before.Tasks.OnNode(new(node))
            .Where(task => task.OccupiesNode && before.Services.ContainsKey(task.ServiceId) && StackOf(task) != stack);
    }

    /// <summary>A task on a node that is down does not count, because no command can end it.</summary>
    private List<ServiceTask> ListWriters(string path, IEnumerable<ServiceTask> tasks) =>
    [
        .. from task in tasks
           where !before.NodeIndex.Down.ContainsKey(task.NodeId)
           where NodePaths.Written(task.Spec).Any(written => ProjectPath.Overlap(written, path))
           select task,
    ];

    private Problem Refuse(Service service, string path, List<ServiceTask> writers)
    {
        var names = writers.Select(task => before.Services[task.ServiceId].Spec.Name).Distinct().Order(StringComparer.Ordinal);
        var message = $"the path {path} cannot be copied into its volume while it is written by {string.Join(", ", names)}. "
            + Advise(writers);
        return new($"services.{service.Spec.Name}", message) { Member = "TaskTemplate.ContainerSpec.Mounts" };
    }

    /// <summary>No preview is worth a stop of production.</summary>
    private string Advise(List<ServiceTask> writers)
    {
        if (writers.TrueForAll(task => StackOf(task) == stack))
            return $"Stop the stack, and deploy again: orch stack stop {ShellQuoting.Quote(stack)}";
        return StackLifetime.IsPreview(after, stack)
            ? "Deploy the preview from a checkout of its own, such as one that \"git worktree add\" makes"
            : "Stop these services, and deploy again. Those outside the stack keep the path, and will not see the volume's changes";
    }

    private string? StackOf(ServiceTask task) => before.Services[task.ServiceId].Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
}
