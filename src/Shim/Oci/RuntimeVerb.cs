using System.Collections.Immutable;

namespace Orchestrator.Shim.Oci;

/// <summary>A flag of <c>orch runtime</c>.</summary>
/// <param name="Value">The name of the flag's value; null: it has none.</param>
/// <param name="Letter">Its short form, as in <c>-b</c>.</param>
/// <param name="Refusal">The reason for refusing the flag, if it is known from runc and orch cannot do what it asks for.</param>
internal sealed record RuntimeFlag(string Name, string Help, string? Value = null, char? Letter = null, string? Refusal = null);

/// <summary>A command of <c>orch runtime</c>, with runc's names.</summary>
internal sealed record RuntimeVerb(string Name, string Arguments, string Help, params ImmutableArray<RuntimeFlag> Flags)
{
    private const string NoCheckpoints = "orch cannot save or restore running containers";

    /// <summary>The allowed number of arguments.</summary>
    public int MinArguments { get; init; } = 1;

    public int MaxArguments { get; init; } = 1;

    /// <summary>Whether everything after the first argument belongs to another program.</summary>
    public bool PassesOn { get; init; }

    private static readonly RuntimeFlag Bundle = new(
        "bundle", "Folder with config.json and the root file system (default: the current folder)", "path", 'b');
    private static readonly RuntimeFlag ConsoleSocket = new(
        "console-socket", "AF_UNIX socket that receives the terminal's master end", "path");
    private static readonly RuntimeFlag PidFile = new("pid-file", "File into which the process's pid is written", "path");
    private static readonly RuntimeFlag PreserveFds = new(
        "preserve-fds", "Number of further descriptors, from 3 on, that the process gets", "number");
    private static readonly RuntimeFlag Detach = new("detach", "Do not wait for the process's end", null, 'd');
    private static readonly RuntimeFlag Format = new("format", "table (default) or json", "format", 'f');

    private static readonly ImmutableArray<RuntimeFlag> Creation =
    [
        Bundle, ConsoleSocket, PidFile, PreserveFds,
        new("no-pivot", "",
            Refusal: "orch always changes the root with pivot_root, so the root file system must not be the initial ramdisk"),
        new("no-new-keyring", "Use the caller's session keyring instead of a new one"),
        new("pidfd-socket", "", "path", Refusal: "read the pid from --pid-file instead"),
    ];

    internal static ImmutableArray<RuntimeFlag> Global { get; } =
    [
        new("root", "Folder with the state of containers (default /run/orch/runtime); it must not outlive a reboot", "path"),
        new("log", "File to which messages are appended", "path"),
        new("log-format", "text (default) or json", "format"),
        new("debug", "Log what is done, too"),
        new("rootless", "auto (default) or false: orch runtime needs root", "value"),
        new("systemd-cgroup", "", Refusal: "orch makes cgroups itself: choose the cgroup manager 'cgroupfs'"),
        new("criu", "", "path", Refusal: NoCheckpoints),
    ];

    internal static ImmutableArray<RuntimeVerb> All { get; } =
    [
        new("create", "CONTAINER", "Create a container whose program waits for start", Creation),
        new("run", "CONTAINER", "Create and start a container, and wait for its end",
            [.. Creation, Detach, new("keep", "Do not delete the container after its end"),
                new("no-subreaper", "", Refusal: "orch runtime is never a subreaper: leave the flag out")]),
        new("start", "CONTAINER", "Execute the program of a created container"),
        new("state", "CONTAINER", "Print a container's state as JSON"),
        new("kill", "CONTAINER [SIGNAL]", "Send a signal (default SIGTERM) to a container's first process", new RuntimeFlag("all",
            "Send it to all processes", null, 'a')) { MaxArguments = 2 },
        new("delete", "CONTAINER", "Remove what is left of a container",
            new RuntimeFlag("force", "Kill the container first if it runs", null, 'f')),
        new("exec", "CONTAINER COMMAND [ARG...]", "Run another program in a container",
            ConsoleSocket, PidFile, PreserveFds, Detach,
            new("process", "File with the process as JSON, instead of COMMAND and the other flags", "path", 'p'),
            new("cwd", "The program's folder", "path"),
            new("env", "Set an environment variable (NAME=VALUE); may be repeated", "variable", 'e'),
            new("tty", "Give the program a terminal", null, 't'),
            new("user", "Numeric UID[:GID]", "user", 'u'),
            new("additional-gids", "Further numeric groups; may be repeated", "gid", 'g'),
            new("cap", "Add a capability; may be repeated", "capability", 'c'),
            new("no-new-privs", "Set no_new_privs"),
            new("process-label", "", "label", Refusal: "orch does not support SELinux"),
            new("apparmor", "The AppArmor profile of the program", "profile"),
            new("cgroup", "", "path", Refusal: "the program always joins the container's own cgroup"),
            new("ignore-paused", "", Refusal: "a program in a paused container would wait until it is resumed"))
        { MaxArguments = int.MaxValue, PassesOn = true },
        new("ps", "CONTAINER", "List the processes in a container", Format),
        new("list", "", "List containers", Format, new("quiet", "Print ids only", null, 'q')) { MinArguments = 0, MaxArguments = 0 },
        new("pause", "CONTAINER", "Freeze all processes of a container"),
        new("resume", "CONTAINER", "Let the processes of a paused container go on"),
        new("update", "CONTAINER", "Change the limits of a container", UpdateFlags.All),
        new("events", "CONTAINER", "Print what a container uses, and when its memory runs out",
            new("stats", "Print the usage once"), new("interval", "Time between two outputs (default 5s)", "duration")),
        new("spec", "", "Write a config.json to start from", Bundle, new("rootless", "", Refusal: "orch runtime needs root"))
        {
            MinArguments = 0, MaxArguments = 0,
        },
        new("features", "", "Print what this runtime supports as JSON") { MinArguments = 0, MaxArguments = 0 },
    ];

    /// <summary>Commands of runc that orch does not have, with the reason.</summary>
    internal static string? Refusal(string name) => name is "checkpoint" or "restore" ? NoCheckpoints : null;
}
