using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Tests.Acceptance.BesideCompose;

/// <summary>A script that deploys a project and reports what its programs see. <c>Scripts/run-case</c> has its verbs.</summary>
/// <param name="Group">The name of its file in <c>Cases</c>.</param>
internal sealed record ComposeCase(string Group, string Name, string Script)
{
    internal static IReadOnlyList<ComposeCase> All { get; } =
    [
        .. from file in Directory.EnumerateFiles($"{Section.Folder}/Cases").Order(StringComparer.Ordinal)
           from section in Section.Read(file)
           select Parse(Path.GetFileNameWithoutExtension(file), section),
    ];

    /// <summary>The case depends on placement, so it needs a cluster without other tasks.</summary>
    internal bool RunsAlone { get; private init; }

    internal string Digest => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Script)))[..12];

    private static ComposeCase Parse(string group, Section section) => section switch
    {
        { Fields: [] or ["alone"] } => new(group, section.Name, string.Join('\n', section.Lines)) { RunsAlone = section.Fields is [_] },
        { Fields: [var keys, var command], Lines: [] } =>
            new(group, section.Name, $"file <<<{Quote("services: {a: {@, " + keys + "}}")}\nup\nwatch sees a {Quote(command)}"),
        _ => throw new InvalidDataException($"{group}: a case has either a script, or keys and a command:\n{section}"),
    };

    private static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
