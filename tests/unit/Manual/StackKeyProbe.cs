using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>
/// Finds the keys of stack files and their values. The parser has no table of them, so this gives it small files and reads its errors.
/// </summary>
/// <remarks>In a path such as <c>services.NAME.ports[].target</c>, <c>[]</c> is an item of a list. The top level is "".</remarks>
internal static partial class StackKeyProbe
{
    /// <summary>Every key that the parser knows is a string literal of one of these assemblies, or has a row in a table.</summary>
    private static readonly string[] Candidates =
    [
        .. Literals(typeof(ComposeReader).Assembly).Union(Literals(typeof(Problem).Assembly), StringComparer.Ordinal)
            .Union(StackKeyPage.Tables.Values.SelectMany(keys => keys).Select(key => key.Leaf), StringComparer.Ordinal)
            .Where(literal => KeyName().IsMatch(literal)).Order(StringComparer.Ordinal),
    ];

    /// <summary>Each type of key refuses at least one of these.</summary>
    private static readonly string[] WrongValues = ["\"?\"", "{}", "[[]]"];

    internal static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";

    /// <summary>The keys of the mapping at the path, except those that begin with <c>x-</c>: no such key is reported as unknown.</summary>
    internal static IEnumerable<string> Keys(string path) => Candidates.Chunk(ProblemList.MaxProblems / 2).SelectMany(chunk =>
        chunk.Except(UnknownKeys(path, chunk), StringComparer.Ordinal));

    /// <summary>Whether the parser expects a mapping with fixed keys at the path.</summary>
    internal static bool HasKeys(string path) => UnknownKeys(path, ["nonsense"]).Contains("nonsense", StringComparer.Ordinal);

    /// <summary>The value that the key expects, in the words of the parser's error. Empty if it has no error for the key.</summary>
    internal static string Form(string path) =>
        WrongValues.SelectMany(value => Errors(path, value)).Select(error => Expectation().Match(error))
            .FirstOrDefault(match => match.Success)?.Groups["form"].Value ?? "";

    /// <summary>The reason for which the key is refused; null if it is not.</summary>
    internal static string? Refusal(string path) =>
        Errors(path, WrongValues[0]).FirstOrDefault(error => error.StartsWith(" does not work", StringComparison.Ordinal))?.Trim();

    internal static bool IsIgnoredWithWarning(string path) =>
        Read(path, WrongValues[0]).Warnings.Any(warning => warning.StartsWith("Ignoring", StringComparison.Ordinal));

    private static IEnumerable<string> UnknownKeys(string path, string[] keys) =>
        Read(path, $"{{{string.Join(", ", keys.Select(key => $"\"{key}\": null"))}}}").Problems
            .Select(problem => UnknownKey().Match(problem.Message).Groups["key"].Value);

    /// <summary>The messages about the key, without the path with which they begin.</summary>
    private static IEnumerable<string> Errors(string path, string value)
    {
        var subject = path.Replace("[]", "", StringComparison.Ordinal);
        return Read(path, value).Problems.Where(problem => problem.Message.StartsWith(subject, StringComparison.Ordinal))
            .Select(problem => problem.Message[subject.Length..]);
    }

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

    [GeneratedRegex(@"^( must be (an? )?(?<form>.+?), not |: '\?' is not an? (?<form>duration|amount of memory|number of CPUs))",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Expectation();
}
