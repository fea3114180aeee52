using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>The reason why a task waits.</summary>
/// <param name="Cause">Null: the text only says why the task is pinned to a node, and something else keeps it from that node.</param>
internal sealed record WaitReason(string Text, ProblemType? Cause = null)
{
    internal TaskExplanation For(ServiceTask task) => new(task.Id, Text, Cause?.Code);
}
