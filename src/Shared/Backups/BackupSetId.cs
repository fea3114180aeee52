using System.Security.Cryptography;

namespace Orchestrator.Shared.Backups;

/// <summary>A set is one backup of a stack: its snapshots, on all nodes, have the tag <c>set=ID</c>.</summary>
public static class BackupSetId
{
    public const int Length = 12;

    public static string Create() => RandomNumberGenerator.GetHexString(Length, lowercase: true);
}
