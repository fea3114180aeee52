using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Loading;
using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// Reads the files of a stack: parse, interpolate, extend, include, merge, interpret. The problems of all steps are reported together.
/// </summary>
internal static class ComposeReader
{
    internal static ComposeResult Read(ComposeInputs inputs)
    {
        var problems = new ProblemList();
        var file = Load(inputs, problems, (source, context) =>
        {
            var read = new ComposeFileParser(context).Read(MountExpansion.Apply(source, problems, context.Budget));
            VolumeChecks.Check(read, problems);
            RouteFileChecks.Check(read, problems);
            SpecChecks.Check(read, problems);
            return problems.Any ? null : read with { Source = context.Types.Apply(StandaloneFile.Build(read, context.Absolute)) };
        });
        return new ComposeResult(file, problems.InOrder([.. inputs.Files.Select(f => f.Name)]), problems.Warnings);
    }

    /// <summary>Only merges the files. What they mean may depend on variables that are not filled in, so it is not checked.</summary>
    internal static (MappingNode? Source, IReadOnlyList<Problem> Problems) Merge(ComposeInputs inputs)
    {
        var problems = new ProblemList();
        var merged = Load(inputs, problems, (source, _) => problems.Any ? null : source);
        return (merged, problems.InOrder([.. inputs.Files.Select(f => f.Name)]));
    }

    /// <summary>
    /// The stack's name alone, which is needed before its stored variables. Null if the files have none. <see cref="Read"/> reports their
    /// problems.
    /// </summary>
    internal static string? ReadName(ComposeInputs inputs)
    {
        var budget = new StackBudget { At = new SourceLocation(inputs.Files[0].Name, 1, 1) };
        try
        {
            foreach (var file in inputs.Files.Reverse())
            {
                // A mistake in another file must not hide the name: every stored variable would be reported as missing too.
                var problems = new ProblemList();
                if (FileText.Read(file.Name, file.Bytes.Span, problems) is not { } text
                    || ComposeYaml.Parse(file.Name, text, problems) is not { } parsed || parsed.Find("name") is not { } name)
                    continue;
                var filled = new Interpolation(Variables(inputs, problems, budget), problems, budget)
                    .Apply(parsed with { Entries = [name] });
                return filled.Find("name")?.Value is ScalarNode { IsNull: false } value && !problems.Any ? value.Text : null;
            }
        }
        catch (StackLimitException)
        {
            // Reading the files in full meets the same limit.
        }

        return null;
    }

    /// <summary>Whether the shell or <c>.env</c> gives the variable a value. <see cref="Read"/> reports their problems.</summary>
    internal static bool HasVariable(ComposeInputs inputs, string name)
    {
        try
        {
            return Variables(inputs, new ProblemList(), new StackBudget())(name) is { Length: > 0 };
        }
        catch (StackLimitException)
        {
            return false; // reading the files in full meets the same limit
        }
    }

    /// <summary>Merges the files and interprets the document. Returns null if the files give no result or exceed a limit.</summary>
    private static T? Load<T>(ComposeInputs inputs, ProblemList problems, Func<MappingNode, ParserContext, T?> interpret)
        where T : class
    {
        var budget = new StackBudget { At = new SourceLocation(inputs.Files[0].Name, 1, 1) };
        try
        {
            var variables = Variables(inputs, problems, budget);
            var folder = new StackFolder(inputs.Folder, Path.GetDirectoryName(inputs.Files[0].Name) ?? "");
            return new StackLoader(inputs, problems, budget).Load(inputs.Files, folder, variables, []) is { } merged
                ? interpret(ComposeMerge.RemoveResetKeys(merged), new ParserContext(inputs, variables, problems) { Budget = budget })
                : null;
        }
        catch (StackLimitException limit)
        {
            problems.Add(limit);
            return null;
        }
    }

    /// <summary>Variables come from the environment first, then from the cluster, then from <c>.env</c> beside the first file.</summary>
    private static Func<string, string?> Variables(ComposeInputs inputs, ProblemList problems, StackBudget budget)
    {
        var path = Path.Combine(inputs.Folder, ".env");
        var fromFile = new Dictionary<string, string>(StringComparer.Ordinal);
        if (inputs.ReadText(path, ".env", problems, budget) is { } text)
        {
            foreach (var (name, value) in EnvFile.Parse(".env", text, InEnvFile, problems, budget))
            {
                if (value is not null)
                    fromFile[name] = value;
            }
        }
        return name => OfShellOrCluster(name) ?? fromFile.GetValueOrDefault(name);

        // A value that the file builds from its own default must get the stored variable that replaces that default.
        string? InEnvFile(string name, string? earlier) => inputs.Stored(name) is null ? earlier ?? OfShell(name) : OfShellOrCluster(name);

        // A variable that is left over in a shell must not replace a production value without a word.
        string? OfShellOrCluster(string name)
        {
            var (own, stored) = (OfShell(name), inputs.Stored(name));
            if (own is not null && stored is not null && own != stored)
                problems.Warn($"The shell's value of {name} replaces the one that the cluster keeps for the stack.");
            return own ?? stored;
        }

        // .NET has replaced the bytes that are not UTF-8 before the program sees them.
        string? OfShell(string name)
        {
            var value = inputs.Environment.GetValueOrDefault(name);
            if (value?.IndexOf('\uFFFD') is >= 0 and { } at)
                problems.Add(new SourceLocation($"${name}", 1, at + 1), "the variable is not UTF-8: convert it, for example with iconv -f latin1");
            return value;
        }
    }
}
