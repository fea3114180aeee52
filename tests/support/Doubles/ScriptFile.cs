using System.Diagnostics;

namespace Orchestrator.Tests.Doubles;

/// <summary>An executable script that stands in for a program.</summary>
internal static class ScriptFile
{
    internal static void Write(string path, string text)
    {
        File.WriteAllText($"{path}.txt", text);

        // install(1) writes the script. If this process wrote it, a forked child could inherit the open file, and exec would get ETXTBSY.
        using var install = Process.Start("install", [$"{path}.txt", path]);
        install.WaitForExit();
    }
}
