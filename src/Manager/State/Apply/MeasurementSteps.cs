using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Stores the measurements of the nodes and services that still exist.</summary>
internal static class MeasurementSteps
{
    internal static void Record(Draft draft, RecordMeasurements command)
    {
        foreach (var node in command.Nodes.Where(node => draft.Nodes.ContainsKey(node.Id)))
            draft.Put(StoredKinds.MeasuredNodes, node);
        foreach (var service in command.Services.Where(service => draft.Services.ContainsKey(service.Id)))
            draft.Put(StoredKinds.MeasuredServices, service);
        foreach (var measured in (command.Stacks ?? []).Where(measured => draft.Nodes.ContainsKey(measured.Id)))
        {
            if (measured.Stacks.Count > 0)
                draft.Put(StoredKinds.MeasuredStacks, measured);
            else
                draft.Remove(StoredKinds.MeasuredStacks, measured.Id);
        }
    }
}
