using Orchestrator.Cli.Client;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Questions;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The variables that the cluster keeps for a stack. The first look-up asks the daemon.</summary>
internal sealed class StoredVariables(EngineClient client, string stack, CancellationToken stop)
{
    private readonly SortedSet<string> usedOfOthers = new(StringComparer.Ordinal);
    private readonly HashSet<string> asked = new(StringComparer.Ordinal);
    private readonly SortedSet<string> fromDotEnv = new(StringComparer.Ordinal);

    /// <summary>The variables of a form, as <c>NAME=VALUE</c>. They count as stored, because their deploy will store them.</summary>
    internal IReadOnlyList<string> OfForm { get; init; } = [];

    /// <summary>The client's short calls block, so the task has completed.</summary>
    internal StackEnv Stored =>
        field ??= WithForm(client.GetAsync<StackEnv>(StackEnvCommands.PathOf(stack), stop).GetAwaiter().GetResult());

    /// <summary>The stored variables that the files have read.</summary>
    internal IEnumerable<string> Used => Values.Keys.Where(asked.Contains);

    /// <summary>The files have read a placeholder, because the user may only view the stack.</summary>
    internal bool HasUsedHidden => asked.Any(name => Values.GetValueOrDefault(name) == Confidential.Hidden);

    private Dictionary<string, string> Values => field ??= EnvironmentList.ByName(Stored.Env);

    /// <summary>The mask for the lines of a task that a deploy shows. They end up in the logs of CI.</summary>
    /// <param name="stack">Null: the stack that the task's labels name, if any.</param>
    /// <param name="service">The service's name and the task's spec, which has a variable's former value until the next deploy.</param>
    internal static ValueMask ReadMask(Invocation call, string? stack, ServiceSpec service, CancellationToken stop)
    {
        stack ??= service.TaskTemplate.ContainerSpec?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
        return stack is null ? ValueMask.None : CreateMask(new StoredVariables(call.Client, stack, stop).Stored, service, call.Variables);
    }

    /// <param name="local">Those of a shell or an env file. Many are ordinary settings, which stay readable.</param>
    internal static ValueMask CreateMask(StackEnv stored, ServiceSpec service, IEnumerable<KeyValuePair<string, string>> local)
    {
        var running = new FieldIndex(stored.Inputs?.Fields ?? []).Find(service).SelectMany(text => text.Filled.ListValues());
        var names = new Lazy<string>(() => $"{service.Name}\0{service.TaskTemplate.ContainerSpec?.Image}");
        return new(EnvironmentList.ByName(stored.Env).Concat(running).Concat(MaskedValuePlan.Choose(local, names)));
    }

    /// <summary>The inputs with these variables, and with the stack's recorded dialect.</summary>
    internal ComposeInputs AddTo(ComposeInputs inputs) => inputs with
    {
        Deployed = inputs.Deployed is { Services.Count: > 0 } deployed
            ? deployed with { RecordedDialect = Dialect.Find(Stored.Inputs?.Dialect) }
            : inputs.Deployed,
        Stored = Find, StoredNames = () => Values.Keys, UsedFromDotEnv = name => fromDotEnv.Add(name),
    };

    /// <exception cref="CommandException">A manager could not store the variables with their deploy.</exception>
    private StackEnv WithForm(StackEnv stored)
    {
        if (OfForm.Count == 0)
            return stored;
        if (stored.Inputs is not { HasAnswers: true } inputs)
            throw new CommandException($"a manager runs an earlier release, so first run: orch stack env set {stack} NAME=VALUE");
        var names = EnvironmentList.ByName(OfForm).Keys;
        return stored with
        {
            Env = [.. stored.Env, .. OfForm], Authors = stored.Authors?.ExceptBy(names, author => author.Key).ToDictionary(),
            Inputs = inputs with { Pending = [.. inputs.Pending.Union(names)] },
        };
    }

    private string? Find(string name)
    {
        asked.Add(name);
        if (Stored.Authors?.ContainsKey(name) == true)
            usedOfOthers.Add(name);
        return Values.GetValueOrDefault(name);
    }

    /// <summary>Call it after the files were read.</summary>
    /// <param name="inputs">Those from which they were read. The <c>.env</c> of a watched branch is no machine's own.</param>
    internal IEnumerable<string> ListWarnings(ComposeInputs inputs)
    {
        // Such a variable reaches no container, although people expect that.
        if (Values.Keys.Where(name => !asked.Contains(name)).ToList() is [_, ..] unused)
        {
            yield return $"WARNING: the file does not use the stored {string.Join(", ", unused)}: "
                + "to pass a variable to a container, list it under 'environment'";
        }

        var unstored = fromDotEnv.Where(name => !name.StartsWith("COMPOSE_", StringComparison.Ordinal)).ToList();
        var isOfBranch = inputs.Environment.ContainsKey(ProjectPath.ConfineVariable);
        if (Values.Count > 0 && !isOfBranch && unstored is [var first, ..])
        {
            yield return $"WARNING: stack {stack} has stored variables, but reads {string.Join(", ", unstored)} from this machine's .env. "
                + $"To store a value: orch stack env set {stack} {first}=VALUE";
        }
    }

    /// <summary>The variables that the files have not asked for, and that have changed since the project's files were deployed.</summary>
    internal List<string> ListPending() => [.. (Stored.Inputs?.Pending ?? [.. Values.Keys]).Where(name => !asked.Contains(name))];

    /// <summary>
    /// Adds the inputs that the cluster records with their questions, and what the variables of other deployers affect, which the manager
    /// checks with their rights.
    /// </summary>
    /// <param name="inputs">Those from which the file was read, after <see cref="AddTo"/>.</param>
    /// <param name="files">See <see cref="StackInputs.Files"/>.</param>
    internal ComposeFile WithUses(ComposeFile file, ComposeInputs inputs, IReadOnlyList<string> files)
    {
        var used = Values.Where(pair => asked.Contains(pair.Key)).ToDictionary(StringComparer.Ordinal);
        file = file with { Inputs = new() { Files = files, Fields = VariableFieldFinder.Find(file, inputs, stack, used) } };
        file = FileQuestionPlan.AddTo(file with { StoredValues = used }, inputs, Stored);
        var uses = usedOfOthers.ToList().ConvertAll(name => FindUse(name, file, inputs)).FindAll(use => use.Objects.Count > 0);
        return uses.Count == 0 ? file : file with { VariableUses = uses };
    }

    /// <summary>The files are read again without the variable, and with another value. If that shows nothing, it may affect all.</summary>
    private VariableUse FindUse(string name, ComposeFile file, ComposeInputs inputs)
    {
        var others = new[] { null, $"{Values.GetValueOrDefault(name)}1" }
            .Select(value => ComposeReader.Read(inputs with { Stored = asked => asked == name ? value : Find(asked) }).File).ToList();
        var objects = others.OfType<ComposeFile>().SelectMany(other => ListDifferences(file, other))
            .Distinct(StringComparer.Ordinal).ToList();
        if (objects.Count == 0 && others.Contains(null))
            return new(name) { Objects = ["services", "secrets", "configs", "networks"], AffectsVolumes = true };
        return new(name) { Objects = objects, AffectsVolumes = others.OfType<ComposeFile>().Any(other => !HasSameVolumes(file, other)) };
    }

    private IEnumerable<string> ListDifferences(ComposeFile file, ComposeFile other)
    {
        var (spec, otherSpec) = (StackConversion.Convert(file, stack, prune: false), StackConversion.Convert(other, stack, prune: false));
        var secrets = spec.Secrets.ExceptBy(otherSpec.Secrets.Select(ModelJson.Digest), ModelJson.Digest).Select(one => one.Name).ToList();
        var configs = spec.Configs.ExceptBy(otherSpec.Configs.Select(ModelJson.Digest), ModelJson.Digest).Select(one => one.Name).ToList();
        var same = otherSpec.Services.Select(ModelJson.Digest).ToHashSet(StringComparer.Ordinal);
        var services =
            from service in file.Services.OrderBy(service => service.Name, StringComparer.Ordinal).Zip(spec.Services)
            let container = service.Second.TaskTemplate.ContainerSpec!
            where !IsSame(file, other, "services", service.First.Name) || !same.Contains(ModelJson.Digest(service.Second))
                || !IsSame(file, other, ComposeNames.Extension, "volumes")
                || container.Secrets.Any(use => secrets.Contains(use.SecretName))
                || container.Configs.Any(use => configs.Contains(use.ConfigName))
            select service.Second.Name;
        var networks = spec.Networks.ExceptBy(otherSpec.Networks.Select(ModelJson.Digest), ModelJson.Digest);
        return
        [
            .. services.Union(otherSpec.Services.Select(one => one.Name).Except(spec.Services.Select(one => one.Name)))
                .Select(name => $"services.{name}"),
            .. secrets.Select(name => $"secrets.{name}"), .. configs.Select(name => $"configs.{name}"),
            .. networks.Select(network => $"networks.{network.Name}"),
        ];
    }

    private static bool HasSameVolumes(ComposeFile file, ComposeFile other) =>
        IsSame(file, other, "volumes") && IsSame(file, other, ComposeNames.Extension, "volumes")
        && file.Services.Concat(other.Services).All(service => IsSame(file, other, "services", service.Name, "volumes"));

    private static bool IsSame(ComposeFile file, ComposeFile other, params string[] path)
    {
        return (At(file), At(other)) is var (node, otherNode)
            && (node is null || otherNode is null ? node == otherNode : node.IsSame(otherNode));

        ComposeNode? At(ComposeFile one) =>
            path.Aggregate<string, ComposeNode?>(one.Source, (at, key) => (at as MappingNode)?.Find(key)?.Value);
    }
}
