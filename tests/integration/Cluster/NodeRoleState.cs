using System.Text.Json;

namespace Orchestrator.Tests.Integration.Cluster;

/// <summary>The progress of a host's role change, read from its files and its log.</summary>
/// <param name="Role">By its identity; null: it has none.</param>
/// <param name="Number">Its manager's, by its identity.</param>
/// <param name="Certificate">The time of the certificate's last write.</param>
/// <param name="Journal">The manager's directory exists.</param>
/// <param name="Tables">The database in it exists.</param>
/// <param name="Admissions">The number of admissions that its managers logged.</param>
internal sealed record NodeRoleState(string? Role, ulong? Number, DateTime? Certificate, bool Journal, bool Tables, int Admissions)
{
    internal static NodeRoleState Read(OrchHost host)
    {
        var data = $"{host.Root}/data";
        var (role, number) = Identity($"{data}/swarm/node.json");
        var certificate = new FileInfo($"{data}/swarm/certificates/node.pem");
        return new(
            role, number, certificate.Exists
                ? certificate.LastWriteTimeUtc
                : null, Directory.Exists($"{data}/manager"), File.Exists($"{data}/manager/journal.db"),
            host.DaemonLog.Split("This manager was admitted to the Raft group").Length - 1);
    }

    private static (string? Role, ulong? Number) Identity(string path)
    {
        try
        {
            using var identity = JsonDocument.Parse(File.ReadAllBytes(path));
            var root = identity.RootElement;
            return (
                root.GetProperty("Worker").GetBoolean() ? "worker" : "manager",
                root.TryGetProperty("Member", out var number) && number.ValueKind == JsonValueKind.Number ? number.GetUInt64() : null);
        }
        catch (Exception none) when (none is FileNotFoundException or DirectoryNotFoundException)
        {
            return (null, null);
        }
    }
}
