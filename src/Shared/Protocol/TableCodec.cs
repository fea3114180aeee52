namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The way in which one of a node's tables travels in <see cref="Assignments"/>. Each method returns the message with that table's members
/// changed. Released nodes read and write these members, so their meaning is fixed.
/// </summary>
public abstract class TableCodec
{
    /// <summary>In the order of their parts.</summary>
    public static IReadOnlyList<TableCodec> All { get; } = CreateAll();

    /// <summary>Whether the message changes the table.</summary>
    public abstract bool IsIn(Assignments message);

    /// <summary>On the leader: moves what does not fit into earlier parts.</summary>
    public virtual Assignments Split(Assignments message, MessageParts parts) => message;

    /// <summary>On the node: joins the parts and applies differences. Only a message that is not partial keeps the table.</summary>
    internal virtual Assignments Assemble(Assignments message) => message;

    /// <summary>On the node: lets an assembled message also stand for the one before it.</summary>
    public abstract Assignments Merge(Assignments earlier, Assignments later);

    /// <summary><see cref="Assemble"/> keeps a session's table, so each session needs its own codecs.</summary>
    internal static TableCodec[] CreateAll() =>
    [
        new NetworksCodec(), new VolumesCodec(), new ClusterVolumesCodec(), new ProxyCodec(), new EndpointsCodec(), new OverlayCodec(),
        new RegistryCodec(), new LostEndpointsCodec(), new AccessCodec(),
    ];
}
