using System.CommandLine;
using System.Runtime.InteropServices;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Linux;
using Orchestrator.Runtime.Launch;

namespace Orchestrator.Server.Lab;

/// <summary><c>orch lab exec HOST -- COMMAND</c>: runs a program in a host, with our terminal, and exits with its exit code.</summary>
internal static class LabExecCommand
{
    private const int Input = 0;
    private const int Continue = 18;
    private const int TerminalStop = 20;
    private const int TerminalInput = 21;
    private const int TerminalOutput = 22;

    // signal(7). The terminal sends the signals of keys to the program itself. These signals reach only us.
    private static readonly int[] Forwarded = [1, 10, 12, 15];
    private static readonly PosixSignal[] Keys = [PosixSignal.SIGINT, PosixSignal.SIGQUIT];

    internal static Command Create(Shell shell)
    {
        var flags = new LabFlags();
        var host = Flags.One("HOST");
        var words = new Argument<string[]>("COMMAND")
        {
            Arity = ArgumentArity.ZeroOrMore, Description = "The command to run (default: a shell)",
        };
        return new Command("exec", "Run a command in a host, or in 'switch', which is outside the cluster and can reach all hosts")
            .WithAction(shell, flags.With(host, words), async (call, _) =>
        {
            var (paths, state) = flags.Read(call);
            var name = call.Get(host);
            var holder = name == LabPaths.Switch ? state.Switch : state.Host(name).Holder;
            if (holder is null || !holder.Process.IsAlive)
                throw new CommandException($"{name} is powered off: start it with 'orch lab start {name}'");
            // ArgumentNormalizer inserts a -- before HOST, so the caller's own -- is the first word here.
            var command = call.Get(words);
            if (command is ["--", ..])
                command = command[1..];
            return await RunAsync(holder.Process, new LabCgroups(paths.Cgroup, shell.Time).ForHost(name), new LabProcessSpec
            {
                Arguments = command.Length > 0 ? [.. command] : [shell.Environment.GetValueOrDefault("SHELL") ?? "/bin/sh"],
                Environment = LabProgram.Environment(shell.Environment, state.Speed),
                Folder = shell.Folder,
            }, shell);
        });
    }

    private static async Task<int> RunAsync(ProcessIdentity host, LabCgroups groups, LabProcessSpec entry, Shell shell)
    {
        shell.KeepsSignals = true;
        var terminal = ConsoleMode.IsTerminal(Input);
        var program = LabHost.Enter(host, groups, entry with { OwnGroup = terminal });
        var registrations = new List<PosixSignalRegistration>();
        try
        {
            foreach (var key in Keys)
                registrations.Add(PosixSignalRegistration.Create(key, context => context.Cancel = true));
            foreach (var signal in Forwarded)
            {
                registrations.Add(PosixSignalRegistration.Create((PosixSignal)signal, context =>
                {
                    context.Cancel = true;
                    PidFd.Signal(program.PidFd, signal);
                }));
            }

            if (terminal)
                ConsoleMode.SetForeground(Input, program.Pid);
            // The wait blocks in the kernel, so it has a thread of its own.
            var status = await Task.Factory.StartNew(
                () => terminal
                    ? WaitAtTerminal(program)
                    : PidFd.Wait(program.PidFd), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            return status.ExitCode;
        }
        finally
        {
            if (terminal)
                ConsoleMode.SetForeground(Input, ConsoleMode.OwnGroup);
            foreach (var registration in registrations)
                registration.Dispose();
            program.PidFd.Dispose();
            shell.KeepsSignals = false;
        }
    }

    /// <summary>
    /// Waits for the program's end, and continues it whenever the terminal stops it: it may have read before it was in the foreground, and
    /// after Ctrl-Z there is no shell to return to.
    /// </summary>
    private static ChildStatus WaitAtTerminal(LaunchedProcess program)
    {
        while (true)
        {
            var (ended, stoppedBy) = PidFd.WaitOrStop(program.PidFd);
            if (ended is { } status)
                return status;
            if (stoppedBy is TerminalStop or TerminalInput or TerminalOutput)
                PidFd.Kill(-program.Pid, Continue);
        }
    }
}
