using System.Text;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Loading;
using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Previews;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// Reads the files of a stack: parse, interpolate, extend, include, merge, interpret. The problems of all steps are reported together.
/// </summary>
internal static class ComposeReader
{
    /// <summary>No message repeats a stored value, unless the files have that text themselves: messages end up in the logs of CI.</summary>
    internal static ComposeResult Read(ComposeInputs inputs)
    {
        var used = new Dictionary<string, string>(StringComparer.Ordinal);
        var result = ReadWithProjectName(inputs with { Stored = name => inputs.Stored(name) is { } value ? used[name] = value : null });
        var mask = new ValueMask(
            used.Where(pair => inputs.Files.All(file => file.Bytes.Span.IndexOf(Encoding.UTF8.GetBytes(pair.Value)) < 0)));
        return result with
        {
            Problems = [.. result.Problems.Select(problem => problem with { Message = mask.Hide(problem.Message) })],
            Warnings = [.. result.Warnings.Select(mask.Hide)],
        };
    }

    private static ComposeResult ReadWithProjectName(ComposeInputs inputs)
    {
        if (!inputs.HasProjectName)
            return Read(inputs, project: null);
        var project = new ProjectName(inputs);
        var named = Read(inputs, project);
        if (!project.IsSupplied || inputs.Deployed is not { } stack)
            return named;
        var unnamed = Read(inputs, project: null);
        if ((named.File ?? unnamed.File)?.Dialect is { Value.HasComposeNames: false })
            return unnamed;
        if (unnamed.File is null)
            return named;
        return named.File is { } file ? named with { File = ProjectName.WithOtherMounts(file, unnamed.File, stack) } : named;
    }

    /// <summary>Only merges the files. What they mean may depend on variables that are not filled in, so it is not checked.</summary>
    internal static (MappingNode? Source, IReadOnlyList<Problem> Problems) Merge(ComposeInputs inputs)
    {
        var problems = new ProblemList();
        var merged = Load(inputs, project: null, problems, (source, _) => problems.Any ? null : source);
        return (merged, problems.InOrder([.. inputs.Files.Select(f => f.Name)]));
    }

    /// <summary>
    /// The stack's name alone, which is needed before its stored variables. Null if the files have none. Reading them reports their
    /// problems.
    /// </summary>
    internal static string? ReadName(ComposeInputs inputs)
    {
        if (ListDocuments(inputs).LastOrDefault(file => file.Find("name") is not null) is not { } document)
            return null;
        var (problems, budget) = (new ProblemList(), new StackBudget());
        try
        {
            var filled = new Interpolation(Variables(inputs, problems, budget), problems, budget).Apply(document.Find("name")!.Value);
            return filled is ScalarNode { IsNull: false } value && !problems.Any ? value.Text : null;
        }
        catch (StackLimitException)
        {
            return null; // reading the files in full meets the same limit
        }
    }

    /// <summary>A variable of the shell or the env files; null if it is empty. Reading the files reports their problems.</summary>
    internal static string? FindVariable(ComposeInputs inputs, string name)
    {
        try
        {
            return Variables(inputs, new ProblemList(), new StackBudget())(name) is { Length: > 0 } value ? value : null;
        }
        catch (StackLimitException)
        {
            return null; // reading the files in full meets the same limit
        }
    }

    /// <summary>A mistake in one file must not hide the name in another: every stored variable would be reported as missing too.</summary>
    private static IEnumerable<MappingNode> ListDocuments(ComposeInputs inputs) => inputs.Files.SelectMany(
        file => ComposeYaml.ParseAll(file.Name, FileText.Read(file.Name, file.Bytes.Span, new()) ?? "", new()) ?? []);

    private static ComposeResult Read(ComposeInputs inputs, ProjectName? project)
    {
        var problems = new ProblemList();
        var file = Load(inputs, project, problems, (source, context) =>
        {
            source = MountExpansion.Apply(BoundVolumes.Apply(source, problems, context.Budget), problems, context.Budget);
            var preview = inputs is { ExpireAfter: { } lifetime, Deployed: { } stack } ? new PreviewPlan(new(stack.Name), lifetime) : null;
            var stated = new ComposeFileParser(context).Read(preview?.RemoveSettings(source) ?? source);
            var read = preview?.Plan(stated) ?? stated;
            if (inputs.SkipsChecks)
                return SpecChecks.WithDeclared(read);
            VolumeChecks.Check(read, problems);
            RouteFileChecks.Check(read, problems);
            ProtectedPortChecks.Check(read, problems);
            SpecChecks.Check(read, problems);
            if (preview is not null)
                PreviewChecks.Check(stated, read, inputs, problems);
            return problems.Any
                ? null
                : read with { Source = context.Types.Apply(StandaloneFile.Build(read, context.Absolute)), Usage = problems.Usage };
        });
        return new(file, problems.InOrder([.. inputs.Files.Select(f => f.Name)]), problems.Warnings) { Unset = problems.Usage.Unset };
    }

    /// <summary>Merges the files and interprets the document. Returns null if the files give no result or exceed a limit.</summary>
    private static T? Load<T>(
        ComposeInputs inputs, ProjectName? project, ProblemList problems, Func<MappingNode, ParserContext, T?> interpret)
        where T : class
    {
        var budget = new StackBudget { At = new SourceLocation(inputs.Files[0].Name, 1, 1) };
        try
        {
            var ofUser = Variables(inputs, problems, budget);
            if (problems.HasUnreadable)
                return null; // every variable of that env file would be reported as missing
            var variables = project?.AddTo(ofUser, problems) ?? ofUser;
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

    /// <summary>Variables come from the environment first, then from the cluster, then from the env files.</summary>
    private static Func<string, string?> Variables(ComposeInputs inputs, ProblemList problems, StackBudget budget)
    {
        var fromFile = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var file in inputs.EnvFiles ?? [new(".env", inputs.Read(Path.Combine(inputs.Folder, ".env"), budget), null)])
        {
            var text = FileText.Read(file.Name, file.Bytes.Span, problems) ?? "";
            foreach (var (name, value) in EnvFile.Parse(new(file.Name, text, inputs.EnvSyntax), InEnvFile, problems, budget))
            {
                if (value is not null)
                    fromFile[name] = value;
            }
        }
        return Find;

        string? Find(string name)
        {
            var written = fromFile.GetValueOrDefault(name);
            var isInNamedFile = inputs.EnvFiles is not null && written is not null;
            if (isInNamedFile && inputs.Stored(name) is { } stored && stored != written)
                problems.Warn($"The stack's stored value of {name} overrides the value in the env file.");
            var value = OfShellOrCluster(name);
            if (value is null && written is not null && !isInNamedFile)
                inputs.UsedFromDotEnv(name);
            return problems.Usage.Record(name, value ?? written);
        }

        // A value that the file builds from its own default must get the stored variable that replaces that default.
        string? InEnvFile(string name, string? earlier) => problems.Usage.Record(
            name, inputs.Stored(name) is null ? earlier ?? OfShell(name) ?? fromFile.GetValueOrDefault(name) : OfShellOrCluster(name));

        // A variable that is left over in a shell must not replace a production value without a word.
        string? OfShellOrCluster(string name)
        {
            var (own, stored) = (OfShell(name), inputs.Stored(name));
            if (own is not null && stored is not null && own != stored && problems.Usage.Overridden.Add(name))
                problems.Warn($"The shell's value of {name} overrides the stack's stored value.");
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
