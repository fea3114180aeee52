using System.Diagnostics;
using Orchestrator.Manager.Raft.Storage.Sidecar;

namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>Finds the processes that keep journals, among those of tests that run at the same time.</summary>
internal static class SidecarProcesses
{
    /// <param name="directory">A directory that its socket lies in.</param>
    /// <returns>Null: it is being started, or ends.</returns>
    internal static Process? Find(string directory) =>
        Process.GetProcessesByName(SidecarProcess.ProgramName)
            .SingleOrDefault(p => Arguments(p).Contains(directory, StringComparison.Ordinal));

    private static string Arguments(Process process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process.Id}/cmdline");
        }
        catch (IOException)
        {
            return ""; // it has ended since it was found
        }
    }
}
