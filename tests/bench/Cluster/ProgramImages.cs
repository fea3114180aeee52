using System.Diagnostics;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>Images of real programs, from Debian's packages. The working directory must be the repository's root.</summary>
internal static class ProgramImages
{
    /// <summary>Returns the paths of the archives.</summary>
    internal static async Task<string[]> MakeAsync(params string[] images)
    {
        var start = new ProcessStartInfo("scripts/test/images/make", images)
        {
            RedirectStandardOutput = true, UseShellExecute = false,
        };
        using var make = Process.Start(start)!;
        var printed = await make.StandardOutput.ReadToEndAsync();
        await make.WaitForExitAsync();
        return make.ExitCode == 0
            ? printed.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            : throw new InvalidOperationException($"{start.FileName}: exit code {make.ExitCode}");
    }
}
