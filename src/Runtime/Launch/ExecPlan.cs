using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Runtime.Launch;

/// <summary>
/// The last steps of a launch. They look for the program in the container's PATH by trying to execute it, as execvp(3) does.
/// </summary>
public static class ExecPlan
{
    public const string LastStep = "find the program";

    private const string ProgramLabel = "program";
    private const int ForkSharing = 0x4111; // CLONE_VM, CLONE_VFORK, SIGCHLD
    private const int InitDescriptor = 3;
    private const int EmptyPath = 0x1000;
    private const int AtCwd = -100;
    private const int LastSignal = 31; // the last one with a name; programs do not ignore real-time signals
    private const int Kill = 9;
    private const int Stop = 19;
    private const int SetMask = 2;
    private const int MaskSize = 8;
    private const int BadDescriptor = -1;
    private const int SetForeground = 0x5410;

    /// <summary>
    /// Resets all ignored signals, because a program would inherit them. .NET ignores SIGPIPE. A daemon that was started by nohup(1) or in
    /// the background of a script also ignores SIGHUP, SIGINT and SIGQUIT, which a terminal needs for its keys and its hang-up.
    /// </summary>
    public static ImmutableArray<LaunchStep> ResetSignals { get; } =
    [
        .. Enumerable.Range(1, LastSignal).Where(signal => signal is not (Kill or Stop))
            .Select(signal => new LaunchStep(
                $"reset signal {signal}", SystemCall.rt_sigaction, signal, SyscallArgument.Bytes([.. new byte[32]]), 0, MaskSize)),
    ];

    /// <summary>Clears the signal mask, which is full since before the clone.</summary>
    public static LaunchStep Unblock { get; } = new(
        "unblock signals", SystemCall.rt_sigprocmask, SetMask, SyscallArgument.Bytes([.. new byte[MaskSize]]), 0, MaskSize);

    public static ImmutableArray<LaunchStep> For(OciProcess process, bool init)
    {
        if (process.Args.IsEmpty || process.Args[0].Length == 0)
            throw new RuntimeException("A container needs a program to run.") { ExitCode = 127 };
        var candidates = Candidates(process);
        var arguments = SyscallArgument.Texts(process.Args);
        var environment = SyscallArgument.Texts(process.Env);
        ImmutableArray<LaunchStep> before = init
            ?
            [
                // Plain clone, because Docker's filter returns ENOSYS for clone3.
                new LaunchStep("fork the program from the init", SystemCall.clone, ForkSharing, 0, 0, 0, 0) { JumpWhenZero = ProgramLabel },
                // Signals stay blocked, because the init waits for them.
                new LaunchStep("execute the init", SystemCall.execveat, InitDescriptor, "",
                    SyscallArgument.Texts(process.Args.Insert(0, "orch-init")), SyscallArgument.Texts([]), EmptyPath),
                new LaunchStep("setpgid", SystemCall.setpgid, 0, 0) { Label = ProgramLabel },
                // The program gets the signals of the terminal's keys. Its pid is 2, because it is the second process of a new
                // namespace. SIGTTOU is still blocked.
                .. process.Terminal
                    ? [new LaunchStep("take the foreground", SystemCall.ioctl, 0, SetForeground, SyscallArgument.Bytes([2, 0, 0, 0]))]
                    : Step.None,
            ]
            : [];
        return
        [
            .. ResetSignals,
            .. before,
            Unblock,
            .. candidates.Select((path, i) => new LaunchStep($"exec {path}", SystemCall.execve, path, arguments, environment)
            {
                Keep = $"exec {i}",
                Tolerate = [Errno.ENOENT, Errno.ENOTDIR, Errno.EACCES],
            }),
            // Only when none could be executed: check whether the program exists at all.
            .. candidates.Select((path, i) => new LaunchStep($"look at {path}", SystemCall.faccessat, AtCwd, path, 0)
            {
                Keep = $"seen {i}",
                Tolerate = [Errno.ENOENT, Errno.ENOTDIR, Errno.EACCES, Errno.ELOOP],
            }),
            new LaunchStep(LastStep, SystemCall.close, BadDescriptor),
        ];
    }

    /// <summary>Explains why a launch failed, with runc's messages and Docker's exit codes where users know them.</summary>
    public static RuntimeException Explain(OciProcess process, LaunchFailedException failure)
    {
        var program = process.Args.IsEmpty ? "" : process.Args[0];
        if (failure.Step.Call == SystemCall.execve)
            return new RuntimeException(failure.Errno == Errno.ENOEXEC ? $"exec {program}: exec format error" : failure.Message, failure)
            {
                ExitCode = 126,
            };
        if (failure is { Errno: Errno.EINVAL or Errno.ENOTDIR, Step.WhenInvalid: { } reason })
            return new RuntimeException(reason, failure);
        if (failure.Step.Name != LastStep)
            return new RuntimeException(failure.Message, failure);

        var tried = Enumerable.Range(0, Candidates(process).Length)
            .Select(i => (Exec: -failure.Results[$"exec {i}"], Seen: -failure.Results[$"seen {i}"])).ToList();
        return Missing(program, tried, failure);
    }

    /// <summary>Explains why a program cannot be executed at any of the paths where it was looked for.</summary>
    /// <param name="tried">For each path the errno of executing the program, and of looking whether it exists (0: it does).</param>
    public static RuntimeException Missing(string program, List<(long Exec, long Seen)> tried, Exception? inner)
    {
        if (tried.Any(t => t.Exec == Errno.EACCES && t.Seen == 0))
            return new RuntimeException($"exec: \"{program}\": permission denied", inner) { ExitCode = 126 };
        if (tried.Any(t => t.Seen == 0))
        {
            const string Hint = "a script with Windows line endings fails so too";
            return new($"exec {program}: no such file or directory (its interpreter is missing); {Hint}", inner) { ExitCode = 127 };
        }

        return new RuntimeException(
            program.Contains('/', StringComparison.Ordinal)
                ? $"exec: \"{program}\": stat {program}: no such file or directory"
                : $"exec: \"{program}\": executable file not found in $PATH",
            inner)
        { ExitCode = 127 };
    }

    public static ImmutableArray<string> Candidates(OciProcess process)
    {
        var program = process.Args[0];
        if (program.Contains('/', StringComparison.Ordinal))
            return [program];
        var path = process.Env.LastOrDefault(e => e.StartsWith("PATH=", StringComparison.Ordinal)) is { } set
            ? set[5..]
            : SearchPath.Default;
        return [.. path.Split(':', StringSplitOptions.RemoveEmptyEntries).Select(directory => $"{directory.TrimEnd('/')}/{program}")];
    }
}
