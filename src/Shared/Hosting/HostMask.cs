using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Hosting;

/// <summary>The stored values that a daemon knows: all of them on a manager, and those in its tasks' specs on a worker.</summary>
public sealed class HostMask
{
    private readonly Lock guard = new();
    private readonly Dictionary<TaskId, IReadOnlyList<string>> byTask = [];

    /// <summary>Null after a change of the tasks.</summary>
    private ValueMask? ofTasks;

    /// <summary>Returns null while no manager runs here. Every line of the log calls it, so it must not log.</summary>
    public Func<ValueMask?> FindClusterMask { get; set; } = () => null;

    public ValueMask Current => FindClusterMask() is { IsEmpty: false } mask ? mask : OfTasks();

    /// <param name="values">As <c>NAME=VALUE</c>. A task's spec never changes, so a later assignment without them removes none.</param>
    public void Add(TaskId task, IReadOnlyList<string>? values)
    {
        if (values is null)
            return;
        lock (guard)
        {
            if (byTask.GetValueOrDefault(task)?.SequenceEqual(values, StringComparer.Ordinal) != true)
                (byTask[task], ofTasks) = (values, null);
        }
    }

    public void Remove(TaskId task)
    {
        lock (guard)
        {
            if (byTask.Remove(task))
                ofTasks = null;
        }
    }

    private ValueMask OfTasks()
    {
        lock (guard)
        {
            var variables = byTask.Values.SelectMany(values => values).Distinct(StringComparer.Ordinal);
            return ofTasks ??= new(variables.SelectMany(variable => EnvironmentList.ByName([variable])));
        }
    }
}
