using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manual;

internal enum KeySupport
{
    Accepted,

    /// <summary>With a warning.</summary>
    Ignored,
    Refused,
}

/// <param name="Path">In a path such as <c>services.NAME.ports[].target</c>, <c>[]</c> is an item of a list.</param>
/// <param name="HasKeys">Its value has fixed keys of its own.</param>
internal sealed record StackKey(string Path, KeySupport Support, bool HasKeys);

/// <summary>Finds the keys of stack files. The parser has no table of them, so this gives it small files and reads its messages.</summary>
internal static partial class StackKeyProbe
{
    /// <summary>Every key that the parser knows is a string literal of these assemblies, or a part of one between dots.</summary>
    private static readonly string[] Candidates =
    [
        .. Literals(typeof(ComposeReader).Assembly).Concat(Literals(typeof(Problem).Assembly)).SelectMany(literal => literal.Split('.'))
            .Where(word => KeyName().IsMatch(word)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
    ];

    /// <summary>No key that begins with <c>x-</c> is reported as unknown, so these show only by the keys inside them.</summary>
    private static readonly string[] Extensions = [ComposeNames.Extension, ClusterSpecParser.Key];

    /// <summary>The parser ignores a wrong value of these keys, so they need a right one.</summary>
    private static readonly Dictionary<string, string> Values = new(StringComparer.Ordinal)
    {
        ["network_mode"] = "host", ["ipc"] = "host", ["pid"] = "host", ["uts"] = "host", ["cgroup"] = "host", ["cgroupns_mode"] = "host",
        ["shm_size"] = "64m",
    };

    internal static IReadOnlyList<StackKey> All { get; } = [.. ListBelow("")];

    /// <param name="path">That of the top level is "".</param>
    internal static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";

    private static List<StackKey> ListBelow(string mapping)
    {
        if (!UnknownKeys(mapping, ["nonsense"]).Contains("nonsense", StringComparer.Ordinal))
            return [];
        var names = Candidates.Chunk(ProblemList.MaxProblems / 2)
            .SelectMany(chunk => chunk.Except(UnknownKeys(mapping, chunk), StringComparer.Ordinal)).ToList();
        var keys = new List<StackKey>();
        foreach (var name in names.Count == 0 ? [] : names.Concat(Extensions))
        {
            var path = Join(mapping, name);
            List<StackKey> inner = [.. ListBelow(path), .. ListBelow($"{path}[]"), .. ListBelow($"{path}.NAME")];
            if (inner.Count > 0 || !Extensions.Contains(name, StringComparer.Ordinal))
                keys.AddRange([new(path, FindSupport(path, Values.GetValueOrDefault(name, "\"?\"")), inner.Count > 0), .. inner]);
        }

        return keys;
    }

    private static KeySupport FindSupport(string path, string value)
    {
        var (result, subject) = (Read(path, value), path.Replace("[]", "", StringComparison.Ordinal));
        if (result.Problems.Any(problem => problem.Message.StartsWith($"{subject} does not work", StringComparison.Ordinal)))
            return KeySupport.Refused;
        var isIgnored = result.Warnings.Any(warning => warning.StartsWith("Ignoring unsupported", StringComparison.Ordinal)
            || warning.Contains($" {subject} is ignored", StringComparison.Ordinal));
        return isIgnored ? KeySupport.Ignored : KeySupport.Accepted;
    }

    private static IEnumerable<string> UnknownKeys(string path, string[] keys) =>
        Read(path, $"{{{string.Join(", ", keys.Select(key => $"\"{key}\": null"))}}}").Problems
            .Select(problem => UnknownKey().Match(problem.Message).Groups["key"].Value);

    private static ComposeResult Read(string path, string value)
    {
        var yaml = Enumerable.Reverse(path.Split('.', StringSplitOptions.RemoveEmptyEntries)).Aggregate(value, (inner, key) =>
            key.EndsWith("[]", StringComparison.Ordinal) ? $"{{{key[..^2]}: [{inner}]}}" : $"{{{key}: {inner}}}");
        return ComposeReader.Read(new ComposeInputs { Files = [new("stack.yml", Encoding.UTF8.GetBytes(yaml), null)], Folder = "/" });
    }

    private static List<string> Literals(Assembly assembly)
    {
        using var image = new PEReader(File.OpenRead(assembly.Location));
        var metadata = image.GetMetadataReader();
        var literals = new List<string>();
        for (var handle = MetadataTokens.UserStringHandle(1); !handle.IsNil; handle = metadata.GetNextHandle(handle))
            literals.Add(metadata.GetUserString(handle));
        return literals;
    }

    [GeneratedRegex(@"^[a-z][a-z0-9_]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex KeyName();

    [GeneratedRegex("^unknown key '(?<key>[^']+)'", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex UnknownKey();
}
