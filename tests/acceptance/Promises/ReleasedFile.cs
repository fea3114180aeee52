using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>A stack file, after the files over which it is laid.</summary>
/// <param name="name">Its path in the release, with the number of the block for a page of the manual.</param>
internal sealed class ReleasedFile(string name, IReadOnlyList<string> paths)
{
    internal string Name => name;

    internal IReadOnlyList<string> Paths => paths;

    /// <summary>Without the lines of comments.</summary>
    internal string Text { get; } = string.Join('\n', paths.SelectMany(File.ReadLines).Where(line => !line.TrimStart().StartsWith('#')));

    /// <summary>It is equal for a file that several pages or folders have.</summary>
    internal string Digest => Hash(Text);

    /// <summary>Its tasks are run, and report what they see.</summary>
    internal bool IsProbe { get; init; }

    internal static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 4);
}
