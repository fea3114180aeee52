using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Loading;
using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Reading;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// Reads the files of a stack: parse, interpolate, extend, include, merge, interpret. The problems of all steps are reported together.
/// </summary>
internal static class ComposeReader
{
    internal static ComposeResult Read(ComposeInputs inputs)
    {
        var problems = new ProblemList();
        string[] names = [.. inputs.Files.Select(f => f.Name)];
        var variables = Variables(inputs, problems);
        var folder = new StackFolder(inputs.Folder, Path.GetDirectoryName(names[0]) ?? "");
        if (new StackLoading(inputs, problems).Load(inputs.Files, folder, variables, []) is not { } merged)
            return new ComposeResult(null, problems.InOrder(names), problems.Warnings);

        var source = ComposeMerge.Settle(merged);
        var context = new ReadingContext(inputs, variables, problems);
        var read = new FileReading(context).Read(source);
        SpecChecks.Check(read, problems);
        if (problems.Any)
            return new ComposeResult(null, problems.InOrder(names), problems.Warnings);
        return new ComposeResult(
            read with { Source = context.Types.Apply(StandaloneFile.Of(read, context.Absolute)) }, [], problems.Warnings);
    }

    /// <summary>Only merges the files. What they mean may depend on variables that are not filled in, so it is not checked.</summary>
    internal static (MappingNode? Source, IReadOnlyList<Problem> Problems) Merge(ComposeInputs inputs)
    {
        var problems = new ProblemList();
        string[] names = [.. inputs.Files.Select(f => f.Name)];
        var merged = new StackLoading(inputs, problems)
            .Load(inputs.Files, new StackFolder(inputs.Folder, Path.GetDirectoryName(names[0]) ?? ""), Variables(inputs, problems), []);
        return (merged is null || problems.Any ? null : ComposeMerge.Settle(merged), problems.InOrder(names));
    }

    /// <summary>Variables come from the environment first, then from <c>.env</c> beside the first file.</summary>
    private static Func<string, string?> Variables(ComposeInputs inputs, ProblemList problems)
    {
        var path = Path.Combine(inputs.Folder, ".env");
        var fromFile = new Dictionary<string, string>(StringComparer.Ordinal);
        if (inputs.ReadText(path, ".env", problems) is { } text)
        {
            foreach (var (name, value) in EnvFile.Parse(".env", text, OfShell, problems))
            {
                if (value is not null)
                    fromFile[name] = value;
            }
        }
        return name => OfShell(name) ?? fromFile.GetValueOrDefault(name);

        // .NET has replaced the bytes that are not UTF-8 before the program sees them.
        string? OfShell(string name)
        {
            var value = inputs.Environment.GetValueOrDefault(name);
            if (value?.IndexOf('\uFFFD') is >= 0 and { } at)
                problems.Add(new Place($"${name}", 1, at + 1), "the variable is not UTF-8: convert it, for example with iconv -f latin1");
            return value;
        }
    }
}
