using System.Collections.Immutable;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.Launch;

/// <summary>
/// The last steps of a launch that waits before it executes its program. The launching process has then ended, so the program is looked for
/// before the wait, and what still goes wrong after it is written to the container's own stderr.
/// </summary>
public static class DeferredExecPlan
{
    private const int AtCwd = -100;
    private const int Executable = 1;
    private const int Stderr = 2;
    private const int CannotExecute = 126;

    /// <summary>Looks for the program where <see cref="Execute"/> will.</summary>
    public static ImmutableArray<LaunchStep> Lookup(OciProcess process) =>
    [
        .. Paths(process).SelectMany((path, i) => new[]
        {
            Try($"look at {path}", $"seen {i}", SystemCall.faccessat, AtCwd, path, 0),
            Try($"look whether {path} can be executed", $"usable {i}", SystemCall.faccessat, AtCwd, path, Executable),
            Try($"look whether {path} is a folder", $"folder {i}", SystemCall.faccessat, AtCwd, $"{path}/.", 0),
        }),
    ];

    /// <summary>The error that the steps of <see cref="Lookup"/> have found; null: the program can be executed.</summary>
    /// <param name="kept">Returns a result by its name.</param>
    public static RuntimeException? LookupError(OciProcess process, Func<string, long> kept)
    {
        var program = process.Args[0];
        var tried = Enumerable.Range(0, Paths(process).Length)
            .Select(i => (Exec: kept($"folder {i}") >= 0 ? Errno.EACCES : -kept($"usable {i}"), Seen: -kept($"seen {i}"))).ToList();
        return tried.Any(t => t.Exec == 0) ? null : ExecPlan.Missing(program, tried, null);
    }

    public static ImmutableArray<LaunchStep> Execute(OciProcess process)
    {
        var arguments = SyscallArgument.Texts(process.Args);
        var environment = SyscallArgument.Texts(process.Env);
        var sentence = $"exec {process.Args[0]}: the file cannot be executed: its format or its interpreter is not one of this system\n";
        return
        [
            .. ExecPlan.ResetSignals,
            ExecPlan.Unblock,
            .. Paths(process).Select(path => new LaunchStep($"exec {path}", SystemCall.execve, path, arguments, environment)
            {
                Tolerate = [Errno.ENOENT, Errno.ENOTDIR, Errno.EACCES, Errno.ENOEXEC],
            }),
            new LaunchStep("tell why the program does not run", SystemCall.write, Stderr, sentence, Encoding.UTF8.GetByteCount(sentence)),
            new LaunchStep("end", SystemCall.exit_group, CannotExecute),
        ];
    }

    private static ImmutableArray<string> Paths(OciProcess process) => process.Args.IsEmpty || process.Args[0].Length == 0
        ? throw new RuntimeException("process.args is empty: a container needs a program to run.") { ExitCode = 127 }
        : ExecPlan.Candidates(process);

    private static LaunchStep Try(string name, string keep, SystemCall call, params ImmutableArray<SyscallArgument> arguments) =>
        new(name, call, arguments) { Keep = keep, Tolerate = [Errno.ENOENT, Errno.ENOTDIR, Errno.EACCES, Errno.ELOOP] };
}
