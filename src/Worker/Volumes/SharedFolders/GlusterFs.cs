using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// The programs and settings of GlusterFS: one brick without glusterd, and a FUSE client for each mount. Both speak over unix sockets only.
/// With <see cref="GfidIndex"/>, this is all that orch knows of it. docs/design/shared-folders.md has the reasons for the settings.
/// </summary>
public static class GlusterFs
{
    /// <summary>The only thread of a client that takes calls from the kernel.</summary>
    internal const string ReaderThread = "glfs_fuseproc";

    /// <summary>The RPC program of the call with which a client completes its connection.</summary>
    internal const uint HandshakeProgram = 14398633;

    /// <summary>The directory of the brick that clients mount. The brick is the volume's folder, so its index is beside the data.</summary>
    private const string Export = "/_data";

    private const string ServerProgram = "glusterfsd", ClientProgram = "glusterfs";

    /// <summary>The longest time for which a client misses a change that has not passed through the server.</summary>
    internal static TimeSpan CacheTime => TimeSpan.FromSeconds(1);

    public static bool IsInstalled => File.Exists("/dev/fuse")
        && ChildEnvironment.FindProgram(ServerProgram) is not null && ChildEnvironment.FindProgram(ClientProgram) is not null;

    /// <exception cref="IOException">The program is not installed.</exception>
    internal static IReadOnlyList<string> ServerCommand(string settings) => Command(ServerProgram, settings);

    /// <summary>The kernel caches nothing, because no invalidation would reach it before the next call.</summary>
    /// <inheritdoc cref="ServerCommand"/>
    internal static IReadOnlyList<string> ClientCommand(string settings, string mountPoint) =>
    [
        .. Command(ClientProgram, settings), $"--subdir-mount={Export}", "--entry-timeout=0", "--attribute-timeout=0",
        "--direct-io-mode=on", "--fopen-keep-cache=off", "--lru-limit=8192", mountPoint,
    ];

    internal static string ServerSettings(string brick, string socket) => $"""
        volume posix
          type storage/posix
          option directory {brick}
          option health-check-interval 0
          option reserve 0
          option gfid2path off
          option ctime off
          option max-hardlinks 0
        end-volume
        volume locks
          type features/locks
          subvolumes posix
        end-volume
        volume upcall
          type features/upcall
          option cache-invalidation on
          option cache-invalidation-timeout 10
          subvolumes locks
        end-volume
        volume folder
          type performance/io-threads
          subvolumes upcall
        end-volume
        volume server
          type protocol/server
          option transport-type socket
          option transport.address-family unix
          option transport.socket.listen-path {socket}
          option auth.addr.folder.allow {Export}(*)
          option inode-lru-limit 8192
          option event-threads 1
          subvolumes folder
        end-volume

        """;

    /// <summary>
    /// One event thread keeps an invalidation ahead of the replies that follow it, such as that to a lock. The server sends none for a file
    /// that a rename replaces, so the last translator makes each lookup ask for an attribute that the cache cannot have.
    /// </summary>
    internal static string ClientSettings(string socket) => $"""
        volume client
          type protocol/client
          option transport-type socket
          option transport.address-family unix
          option transport.socket.connect-path {socket}
          option remote-host relay
          option remote-subvolume folder
          option ping-timeout 20
          option strict-locks on
          option event-threads 1
        end-volume
        volume contents
          type performance/quick-read
          option cache-size 4MB
          option cache-timeout {CacheTime.TotalSeconds}
          option quick-read-cache-invalidation on
          option ctime-invalidation on
          subvolumes client
        end-volume
        volume attributes
          type performance/md-cache
          option md-cache-timeout {CacheTime.TotalSeconds}
          option cache-invalidation on
          subvolumes contents
        end-volume
        volume names
          type performance/md-cache
          option md-cache-timeout 0
          option xattr-cache-list user.orch.uncached
          subvolumes attributes
        end-volume

        """;

    /// <summary>The message of the last line of a log, without its time, so that a condition with it stays the same.</summary>
    internal static string LastError(IEnumerable<string> log) => log.LastOrDefault(line => line.Trim().Length > 0) is { } line
        ? line[(line.IndexOf("] ", StringComparison.Ordinal) + 1)..].Trim()
        : "it gave no reason";

    private static string[] Command(string program, string settings) =>
    [
        ChildEnvironment.FindProgram(program) ?? throw new IOException($"{program} is not installed"),
        "--no-daemon", $"--volfile={settings}", "--log-file=-", "--log-level=ERROR", "--log-buf-size=0",
    ];
}
