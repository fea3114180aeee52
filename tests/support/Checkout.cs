using System.Runtime.CompilerServices;

namespace Orchestrator.Tests;

/// <summary>Files of the repository that tests read: sources, documents, golden files, examples.</summary>
internal static class Checkout
{
    private static readonly string Root = Path.GetFullPath("../..", Path.GetDirectoryName(Here())!);

    /// <param name="path">Below the repository's root: <c>examples/stacks/hello.yml</c>.</param>
    internal static string At(string path) => Path.Combine(Root, path);

    /// <summary>All C# files below a directory; by default those of the product.</summary>
    internal static IEnumerable<string> Sources(string directory = "src") =>
        Directory.EnumerateFiles(At(directory), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal) && !file.Contains("/bin/", StringComparison.Ordinal));

    private static string Here([CallerFilePath] string file = "") => file;
}
