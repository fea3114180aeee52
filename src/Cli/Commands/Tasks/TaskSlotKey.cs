using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Tasks;

/// <summary>The key of a task's slot in its service: the number of a replica, or the id of a node.</summary>
internal static class TaskSlotKey
{
    /// <summary>Taken from the task's name, <c>SERVICE.SLOT.ID</c>, because the API counts the slots of jobs from 0.</summary>
    internal static string From(ServiceTask task)
    {
        var (before, after) = (task.ServiceName + ".", "." + task.Id.Value);
        if (task.Name is { } name && name.Length > before.Length + after.Length
            && name.StartsWith(before, StringComparison.Ordinal) && name.EndsWith(after, StringComparison.Ordinal))
        {
            return name[before.Length..^after.Length];
        }

        return task.Slot > 0 ? task.Slot.ToString(CultureInfo.InvariantCulture) : task.NodeId.Value ?? "";
    }
}
