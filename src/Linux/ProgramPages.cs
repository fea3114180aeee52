using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>
/// The pages of the program's file and its libraries in this process's memory: code and constants. A start and every burst of work use
/// far more of them than an idle process does.
/// </summary>
public static partial class ProgramPages
{
    private const int MADV_DONTNEED = 4;

    /// <summary>
    /// The mappings that a build with a loader of assemblies may release. In a later mapping, the loader could adjust the addresses of a
    /// page just before the release, and that page would be lost.
    /// </summary>
    private static (nuint Start, nuint End)[] loaded = [];

    /// <summary>Releases all of them. Pages that are used again come back from the file cache, at the cost of a page fault.</summary>
    public static void Release()
    {
        var hasLoader = RuntimeFeature.IsDynamicCodeSupported;
        if (hasLoader && loaded.Length == 0)
            return;
        foreach (var mapping in ReadClean())
        {
            if (!hasLoader || Array.IndexOf(loaded, mapping) >= 0)
                Drop(mapping);
        }
    }

    /// <summary>
    /// Releases the pages that loading the assemblies has touched, and lets <see cref="Release"/> do the same later.
    /// No other thread may load an assembly during the call.
    /// </summary>
    public static void ReleaseLoaded()
    {
        loaded = [.. ReadClean()];
        foreach (var mapping in loaded)
            Drop(mapping);
    }

    /// <summary>
    /// The mappings of the file and of libraries that are read-only and were never written to. Releasing others would lose
    /// what was written.
    /// </summary>
    /// <param name="smaps">As in proc_pid_smaps(5).</param>
    public static IEnumerable<(nuint Start, nuint End)> Clean(IEnumerable<string> smaps, string program)
    {
        (nuint, nuint)? mapping = null;
        foreach (var line in smaps)
        {
            if (line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is [var range, { Length: 4 } rights, _, _, _, var file])
                mapping = rights is [_, not 'w', _, _] && (file.Trim() == program || IsLibrary(file)) ? Range(range) : null;
            else if (line.StartsWith("Anonymous:", StringComparison.Ordinal) && line.EndsWith(" 0 kB", StringComparison.Ordinal)
                && mapping is { } clean)
                yield return clean;
        }
    }

    private static IEnumerable<(nuint Start, nuint End)> ReadClean() =>
        Clean(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath ?? "");

    /// <summary>If the kernel does not follow the advice, this costs memory and nothing else.</summary>
    private static void Drop((nuint Start, nuint End) mapping) => _ = madvise(mapping.Start, mapping.End - mapping.Start, MADV_DONTNEED);

    private static bool IsLibrary(string file) => Path.GetFileName(file).Split('.').Skip(1).Contains("so", StringComparer.Ordinal);

    private static (nuint, nuint) Range(string range)
    {
        var dash = range.IndexOf('-', StringComparison.Ordinal);
        return (nuint.Parse(range.AsSpan(0, dash), NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            nuint.Parse(range.AsSpan(dash + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    [LibraryImport("libc")]
    private static partial int madvise(nuint address, nuint length, int advice);
}
