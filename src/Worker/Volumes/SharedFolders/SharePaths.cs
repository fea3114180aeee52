using System.Security.Cryptography;
using System.Text;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>The files of a node's shared folders, all below <c>EXEC-ROOT/shares</c>. Only root can enter that directory.</summary>
internal sealed class SharePaths(string execRoot)
{
    internal const string Name = "shares";

    /// <summary>Begins the id that a folder's server has in the runtime, and as a user of its volume.</summary>
    private const string ServerPrefix = "share-";

    internal string Root { get; } = Path.Combine(execRoot, Name);

    internal string RelaySocket => Path.Combine(Root, "relay.sock");

    internal string RelayLog => Path.Combine(Root, "relay.log");

    /// <summary>Has a mount point with the name of each volume.</summary>
    internal string Mounts => Path.Combine(Root, "mounts");

    internal static string ServerId(string volume) => ServerPrefix + volume;

    /// <summary>Null: it is not the id of a server.</summary>
    internal static string? VolumeOfServer(string id) =>
        id.StartsWith(ServerPrefix, StringComparison.Ordinal) ? id[ServerPrefix.Length..] : null;

    /// <summary>A short name for the volume, because a socket's path has at most 107 characters.</summary>
    internal static string Digest(string volume) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(volume)), 0, 6);

    /// <summary>The cgroup of a mount's client.</summary>
    internal static string ClientGroup(string instanceGroup, string volume) =>
        $"{instanceGroup}/{ShimPaths.SharesGroupName}/{Digest(volume)}";

    internal string MountPoint(string volume) => Path.Combine(Mounts, volume);

    internal string ServerFolder(string volume) => Path.Combine(Root, $"s-{Digest(volume)}");

    internal string ClientFolder(string volume) => Path.Combine(Root, $"c-{Digest(volume)}");

    /// <summary>The only directory of the exec root that the server sees.</summary>
    internal string ServerRun(string volume) => Path.Combine(ServerFolder(volume), "run");

    /// <summary>Exists while the folder's index may not match its files.</summary>
    internal string StaleIndexMark(string volume) => Path.Combine(ServerFolder(volume), "stale");

    internal string ServerSocket(string volume) => Path.Combine(ServerRun(volume), "sock");

    internal string ClientSocket(string volume) => Path.Combine(ClientFolder(volume), "sock");

    internal void Create(string folder)
    {
        Directory.CreateDirectory(Root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(folder);
    }
}
