using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Local;

namespace Orchestrator.Client;

/// <summary>The <c>orch</c> program for laptops and CI jobs, on macOS, Windows and Linux.</summary>
internal static class Program
{
    private static int Main(string[] args)
    {
        if (!OperatingSystem.IsWindows())
            return Run(args, new UnixTerminal());
        using var console = new WindowsTerminal();
        return Run(args, console);
    }

    /// <summary>Handles <c>--version</c> before anything slow is loaded, because scripts often ask for it.</summary>
    private static int Run(string[] args, LocalTerminal terminal) => args is ["--version" or "-v"]
        ? CommandLine.PrintVersion(terminal)
        : CommandLine.RunAsync(args, Shell.FromProcess(terminal, PortableFiles.Instance), CancellationToken.None).GetAwaiter().GetResult();
}
