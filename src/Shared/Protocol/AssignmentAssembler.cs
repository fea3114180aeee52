namespace Orchestrator.Shared.Protocol;

/// <summary>
/// Turns the messages of one session with <see cref="SessionRequest.AcceptsDifferences"/> into messages with full tables, and joins the
/// parts of a large message. The messages of a leader that sends neither pass unchanged.
/// </summary>
public sealed class AssignmentAssembler
{
    private List<TaskAssignment>? tasks;
    private List<VolumeAssignment>? volumes;
    private EndpointTable? endpoints;
    private OverlayTable? overlay;
    private RegistryTable? registry;

    /// <summary>A table that a partial message changes is also changed by the last part, which alone carries it on.</summary>
    public Assignments Assemble(Assignments message)
    {
        endpoints = message.EndpointChanges?.ApplyTo(endpoints) ?? endpoints;
        overlay = message.OverlayChanges?.ApplyTo(overlay) ?? overlay;
        registry = message.RegistryChanges?.ApplyTo(registry) ?? registry;
        var plain = message with { EndpointChanges = null, OverlayChanges = null, RegistryChanges = null };
        if (message.Partial)
        {
            (tasks ??= []).AddRange(message.Tasks);
            if (message.Volumes is { } some)
                (volumes ??= []).AddRange(some);
            return plain with { Tasks = [], Volumes = null };
        }

        (var earlier, tasks) = (tasks, null);
        (var earlierVolumes, volumes) = (volumes, null);
        return plain with
        {
            Tasks = earlier is null ? message.Tasks : [.. earlier, .. message.Tasks],
            Volumes = earlierVolumes is null ? message.Volumes : [.. earlierVolumes, .. message.Volumes ?? []],
            Endpoints = message.EndpointChanges is null ? message.Endpoints : endpoints,
            Overlay = message.OverlayChanges is null ? message.Overlay : overlay,
            Registry = message.RegistryChanges is null ? message.Registry : registry,
        };
    }
}
