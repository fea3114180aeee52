using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// The programs and settings of GlusterFS: one brick without glusterd, and a FUSE client for each mount. Both speak over unix sockets only.
/// README.md in this folder has the reasons for the settings.
/// </summary>
public static class GlusterFs
{
    /// <summary>The directory of the brick that clients mount. The brick is the volume's folder, so its index is beside the data.</summary>
    internal const string DataName = "_data";

    private const string Export = "/" + DataName;

    private const string ServerProgram = "glusterfsd", ClientProgram = "glusterfs";

    /// <summary>The translator that fails the client's interrupts, and logs each as an error.</summary>
    private const string Interrupts = "interrupts";

    /// <summary>The host has both programs. <see cref="GlusterTrial"/> finds out whether they work.</summary>
    public static bool IsInstalled => Programs.Count == 2;

    internal static IReadOnlyList<string> Programs =>
        [.. new[] { ServerProgram, ClientProgram }.Select(name => ChildEnvironment.FindProgram(name)).OfType<string>()];

    /// <exception cref="IOException">The program is not installed.</exception>
    internal static IReadOnlyList<string> ServerCommand(string settings) => Command(ServerProgram, settings);

    /// <summary>The kernel caches nothing, because no invalidation would reach it before the next call.</summary>
    /// <inheritdoc cref="ServerCommand"/>
    internal static IReadOnlyList<string> ClientCommand(string settings, string mountPoint, string export = Export) =>
    [
        .. Command(ClientProgram, settings), $"--subdir-mount={export}", "--entry-timeout=0", "--attribute-timeout=0",
        "--direct-io-mode=on", "--fopen-keep-cache=off", "--lru-limit=8192", mountPoint,
    ];

    /// <summary>The upcalls are for the clients that 0.15.0 has started, which have caches.</summary>
    internal static string ServerSettings(string brick, string socket, string export = Export) => $"""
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
          option auth.addr.folder.allow {export}(*)
          option inode-lru-limit 8192
          option event-threads 1
          subvolumes folder
        end-volume

        """;

    /// <summary>
    /// The client has no cache. Its own interrupt of a lock is an fgetxattr, for whose reply the event thread would wait, so that fails at
    /// once.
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
        volume {Interrupts}
          type debug/error-gen
          option enable fgetxattr
          option failure 100
          subvolumes client
        end-volume

        """;

    /// <summary>The message of the last line of a log, without its time, so that a condition with it stays the same.</summary>
    internal static string LastError(IEnumerable<string> log) => log.LastOrDefault(IsError) is { } line
        ? $"it has logged: {line[(line.IndexOf("] ", StringComparison.Ordinal) + 1)..].Trim()}"
        : "it has ended without a message";

    private static bool IsError(string line) => line.Trim().Length > 0 && !line.Contains($"-{Interrupts}: ", StringComparison.Ordinal);

    private static string[] Command(string program, string settings) =>
    [
        ChildEnvironment.FindProgram(program) ?? throw new IOException($"{program} is not installed"),
        "--no-daemon", $"--volfile={settings}", "--log-file=-", "--log-level=ERROR", "--log-buf-size=0",
    ];
}
