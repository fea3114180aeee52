using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Orchestrator.Cli.Local;

/// <summary>Asks a program of the client's machine a short question.</summary>
internal static class LocalProgram
{
    /// <summary>Returns the program's output; null if the program is missing or fails. Its errors are not shown.</summary>
    /// <param name="folder">The program's working directory.</param>
    internal static string? Ask(string program, IEnumerable<string> arguments, string folder = "")
    {
        using var process = TryStart(new(program, arguments)
        {
            WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true, StandardOutputEncoding = Encoding.UTF8,
            UseShellExecute = false,
        });
        if (process is null)
            return null;
        process.BeginErrorReadLine();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : null;
    }

    /// <summary>Null if the program cannot be started.</summary>
    internal static Process? TryStart(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
