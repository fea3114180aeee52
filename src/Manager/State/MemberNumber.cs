using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State;

/// <summary>
/// A manager's number in the Raft group. Raft relies on a member remembering every vote and entry that it confirmed under its number. So a
/// number belongs to one journal: it is drawn when the journal is created, and never used again. If it belonged to the node, a manager that
/// was demoted and promoted again would have an empty journal but count as one that remembers. It could vote for a candidate that misses
/// acknowledged changes, and they would be lost.
/// </summary>
public static class MemberNumber
{
    /// <summary>A new random number, never zero.</summary>
    public static ulong Draw(RandomFill random)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        ulong number;
        do
        {
            random(bytes);
            number = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        }
        while (number == 0);
        return number;
    }

    public static ulong Of(ManagerPeer manager) => For(manager.NodeId, manager.Member).Value;

    /// <param name="drawn">Null for a manager whose journal was created before numbers were drawn: its number is derived from its node's
    /// id.</param>
    internal static MemberKey For(NodeId node, ulong? drawn) => new(drawn ?? Derived(node));

    private static ulong Derived(NodeId node) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(node.Value))) | 1;
}
