using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>The kinds of names that may refer to a task's container.</summary>
public enum TaskNaming
{
    /// <summary>The container's id, the task's id and the task's name.</summary>
    Any,

    /// <summary>
    /// The container's id and the task's name. A plain task id means the task itself where clients look for any kind of object.
    /// </summary>
    NotByTaskId,
}

/// <summary>Finds the container of a task on whichever node it is, from the cluster's state.</summary>
public static class TaskContainers
{
    /// <summary>Shorter prefixes are not taken for ids: they may well be the name of an image or a network.</summary>
    private const int MinPrefixLength = 4;

    /// <summary>
    /// Finds it by the full container id, task id or task name, which never come to mean another task. Null if there is no such task or it
    /// has no container.
    /// </summary>
    public static ServiceTask? TryFindExact(ClusterState state, string reference, TaskNaming naming)
    {
        var name = reference.TrimStart('/');
        var last = name[(name.LastIndexOf('.') + 1)..];
        if (state.Tasks.TryGetValue(new TaskId(last), out var task) && HasContainer(task)
            && (last.Length < name.Length ? TaskText.Name(task) == name : naming == TaskNaming.Any))
            return task;
        return name.Length == 64 ? WithContainerPrefix(state, name).FirstOrDefault() : null;
    }

    /// <summary>
    /// As <see cref="TryFindExact"/>, then by <c>NAME.SLOT</c>, a kept host name or a name of Compose, where a running task is preferred
    /// to ended ones, then by the prefix of an id.
    /// </summary>
    /// <exception cref="ApiException">400: several tasks match. 409: the task that matches has no container.</exception>
    public static ServiceTask? TryFind(ClusterState state, string reference, TaskNaming naming)
    {
        if (TryFindExact(state, reference, naming) is { } exact)
            return exact;
        var name = reference.TrimStart('/');
        if (name.Length == 0)
            return null;
        List<ServiceTask> called = naming == TaskNaming.Any && state.Tasks.Find(new(name)) is { } task
            ? [task]
            : [.. ClusterLookup.TasksNamed(state, name)];
        if (called.Count == 0)
            called = [.. WithAlias(state, name).Where(HasContainer)];
        return called.Count > 0 ? ChooseByName(called, name) : ByPrefix(state, name, naming);
    }

    /// <summary>
    /// Whether it has the form <c>NAME.SLOT</c> or <c>NAME.SLOT.ID</c>, which only tasks' names have. For such a name, a node that cannot
    /// ask a manager responds with the reason.
    /// </summary>
    public static bool HasTaskNameForm(string reference)
    {
        var parts = reference.TrimStart('/').Split('.');
        if (reference.AsSpan().ContainsAny(':', '@'))
            return false; // an image reference
        return (parts is [{ Length: > 0 }, .., { Length: 25 } id] && IsClusterId(id))
            || (parts is [{ Length: > 0 }, .., { Length: > 0 } slot] && slot.All(char.IsAsciiDigit));
    }

    /// <summary>
    /// Whether it may name a task that this manager does not know of yet, so that it is worth waiting for newer state. A plain word may
    /// not.
    /// </summary>
    public static bool MayName(string reference) =>
        HasTaskNameForm(reference) || (reference.Length == 25 && IsClusterId(reference))
            || (reference.Length >= MinPrefixLength && reference.All(char.IsAsciiHexDigitLower));

    private static ServiceTask ChooseByName(List<ServiceTask> called, string name)
    {
        List<ServiceTask> running = [.. called.Where(
            t => HasContainer(t) && t.DesiredState <= TaskState.Running && t.Status.State == TaskState.Running)];
        if (running.Count > 1)
            throw new ApiException(400, $"{name} is ambiguous, several of its tasks are running: use {string.Join(" or ", running.Select(TaskText.Name).Order(StringComparer.Ordinal))}");
        if (running is [var one])
            return one;
        if (called.Where(HasContainer).OrderByDescending(t => t.CreatedAt).ThenBy(t => t.Id.Value, StringComparer.Ordinal)
            .FirstOrDefault() is { } latest)
            return latest;
        var task = called.MaxBy(t => t.CreatedAt)!;
        var why = task.Status.Err ?? task.Status.Message;
        throw new ApiException(409, $"task {TaskText.Name(task)} has no container: it is {task.Status.State.ToString().ToLowerInvariant()}{(why is { Length: > 0 } ? $" ({why})" : "")}");
    }

    private static ServiceTask? ByPrefix(ClusterState state, string name, TaskNaming naming)
    {
        var hex = name.All(char.IsAsciiHexDigitLower);
        var id = naming == TaskNaming.Any && IsClusterId(name);
        if (name.Length < MinPrefixLength || (!hex && !id))
            return null;
        List<ServiceTask> begun =
        [
            .. (hex ? WithContainerPrefix(state, name) : []).Concat(id ? state.Tasks.WithIdPrefix(name) : []).Where(HasContainer)
                .DistinctBy(t => t.Id),
        ];
        return begun.Count switch
        {
            0 => null,
            1 => begun[0],
            _ => throw new ApiException(400,
                $"{name} is ambiguous: the ids of {begun.Count} tasks or their containers begin with it; use more characters of the id"),
        };
    }

    /// <summary>
    /// Passes over all tasks: an index of container ids would take memory for each task, and only an operator's commands ask.
    /// </summary>
    private static IEnumerable<ServiceTask> WithContainerPrefix(ClusterState state, string prefix) =>
        state.Tasks.Scan().Where(t => t.Status.ContainerStatus?.ContainerId.StartsWith(prefix, StringComparison.Ordinal) == true);

    /// <summary>A host name takes a pass over all tasks, as the id that it stands for does.</summary>
    private static IEnumerable<ServiceTask> WithAlias(ClusterState state, string name) => TaskNames.IsDefaultHostname(name)
        ? state.Tasks.Scan().Where(t => t.SlotHostname == name)
        : ComposeContainerNames.FindTasks(state, name);

    private static bool HasContainer(ServiceTask task) =>
        task.NodeId.Value is { Length: > 0 } && task.Status.ContainerStatus is { ContainerId.Length: > 0 };

    private static bool IsClusterId(string text) => text.All(c => c is (>= '0' and <= '9') or (>= 'a' and <= 'z'));
}
