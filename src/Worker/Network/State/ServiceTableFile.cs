using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.State;

/// <summary>The difference between two service tables.</summary>
internal sealed record ServiceTableEdit(
    ulong Version, ImmutableArray<Splice<PublishedPort>> Ports, ImmutableArray<Splice<ServiceName>> Names,
    ImmutableArray<Splice<VirtualAddress>> VirtualAddresses);

/// <summary>
/// Stores the service table in one file: a whole table, and then one line for each later change. A line counts once its line break is
/// written, so a crash leaves the table before or after the change.
/// </summary>
internal sealed class ServiceTableFile(string path)
{
    /// <summary>So many bytes may be appended to a small table too: ext4 writes a file to the disk when it replaces another.</summary>
    private const int MinCapacity = 16 * 1024;

    /// <summary>The table in the file; null: unknown.</summary>
    private ServiceTable? saved;

    /// <summary>The bytes that may still be appended. It bounds the file and its reading.</summary>
    private int capacity;

    internal string Path => path;

    /// <exception cref="JsonException">The content is damaged.</exception>
    internal static ServiceTable? Parse(byte[] content)
    {
        var lines = new ReadOnlySpan<byte>(content).Split((byte)'\n');
        lines.MoveNext();
        var table = NetworkJson.ServiceTable.Read(content.AsSpan(lines.Current));
        while (table is not null && lines.MoveNext() && lines.Current.End.Value < content.Length)
        {
            table = NetworkJson.ServiceTableEdit.Read(content.AsSpan(lines.Current)) is { } edit
                ? Apply(table, edit)
                : null;
        }

        return table;
    }

    internal void Save(ServiceTable table)
    {
        var before = saved;
        saved = null; // a failed write may leave half a line
        if (before is not null && capacity > 0 && Line(Edit(before, table)) is var line && line.Length <= capacity && File.Exists(path))
        {
            File.AppendAllBytes(path, line);
            capacity -= line.Length;
        }
        else
        {
            var complete = NetworkJson.ServiceTable.Write(table);
            AtomicFile.ReplaceUnsynced(path, [.. complete, (byte)'\n']);
            capacity = Math.Max(complete.Length, MinCapacity);
        }

        saved = table;
    }

    private static byte[] Line(ServiceTableEdit edit) =>
        [.. NetworkJson.ServiceTableEdit.Write(edit), (byte)'\n'];

    private static ServiceTableEdit Edit(ServiceTable before, ServiceTable after) => new(
        after.Version, new ListDiff<PublishedPort>(before.Ports, after.Ports).Splices,
        new ListDiff<ServiceName>(before.Names, after.Names).Splices,
        new ListDiff<VirtualAddress>(before.VirtualAddresses, after.VirtualAddresses).Splices);

    private static ServiceTable Apply(ServiceTable table, ServiceTableEdit edit) => new()
    {
        Version = edit.Version,
        Ports = ListDiff<PublishedPort>.Apply(edit.Ports, table.Ports, port => port),
        Names = ListDiff<ServiceName>.Apply(edit.Names, table.Names, name => name),
        VirtualAddresses = ListDiff<VirtualAddress>.Apply(edit.VirtualAddresses, table.VirtualAddresses, address => address),
    };
}
