namespace Orchestrator.Shared.Compose;

/// <summary>
/// The table of all that differs where Compose and Swarm run one file differently. Code asks for a row, and never for the name. A rule
/// that protects data has no row: it holds in both.
/// </summary>
/// <remarks>
/// The stack's services store the name as a label. So a rollback takes it back, and each task's node has it. Apply reads the rows, so
/// a change of a value needs a capability.
/// </remarks>
public sealed class Dialect
{
    public const string Label = "orch.dialect";

    private Dialect(string name) => Name = name;

    public static Dialect Compose { get; } = new("compose")
    {
        LeavesEnded = true, HasComposeLifecycle = true, KeepsContainers = true, HasComposeNames = true, HasOpenNetworks = true,
        AssumesOneHost = true, AppliesHostKeys = true,
    };

    public static Dialect Swarm { get; } = new("swarm");

    /// <summary>The value of the label, and of <c>x-orch.dialect</c>.</summary>
    public string Name { get; }

    /// <summary>A single container without a restart policy stays stopped if it exits with 0 after its deploy.</summary>
    public bool LeavesEnded { get; private init; }

    /// <summary>
    /// A restart policy concerns only the program's own exits, a deploy starts what has failed, and restarts and stops follow
    /// <c>depends_on</c>.
    /// </summary>
    public bool HasComposeLifecycle { get; private init; }

    /// <summary>A replica's tasks stand for one container: they keep its host name and files, and a tool can stop and start it.</summary>
    public bool KeepsContainers { get; private init; }

    /// <summary>Containers have Compose's names, which resolve before they are healthy, and files have the project's name.</summary>
    public bool HasComposeNames { get; private init; }

    /// <summary>Plain containers may join the stack's networks, and broadcasts reach all nodes.</summary>
    public bool HasOpenNetworks { get; private init; }

    /// <summary>Services that use the engine's socket or the host's network get one node.</summary>
    public bool AssumesOneHost { get; private init; }

    /// <summary>
    /// The keys that only Compose applies take effect: joined namespaces, a MAC address, <c>network_mode</c> before <c>ports</c>, and the
    /// mode and emptiness of a secret's file.
    /// </summary>
    public bool AppliesHostKeys { get; private init; }

    /// <summary>Returns null if no dialect has the name.</summary>
    public static Dialect? Find(string? name) => Array.Find([Compose, Swarm], dialect => dialect.Name == name);

    /// <summary>Returns null for a service that another client or a release before 0.14.0 has deployed.</summary>
    public static Dialect? FromLabels(IReadOnlyDictionary<string, string> labels) => Find(labels.GetValueOrDefault(Label));

    /// <summary>The dialect by which a service or a network runs. Release 0.13.0 has stored only the words of Compose's defaults.</summary>
    public static Dialect Of(IReadOnlyDictionary<string, string> labels) => FromLabels(labels)
        ?? (ComposeRules.Has(labels, ComposeRules.SlowStart) || ComposeRules.Has(labels, ComposeRules.OneShot) ? Compose : Swarm);
}
