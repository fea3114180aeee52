using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Compose.Questions;

/// <summary>Keeps the variables that this machine has or lacks from becoming production's by accident.</summary>
/// <param name="inputs">Those from which the file was read.</param>
internal sealed class VariableQuestionPlan(ComposeFile file, ComposeInputs inputs, StackEnv stored)
{
    /// <summary>Differs from every default, and is valid wherever a word is.</summary>
    private const string TrialValue = "orch60000";

    private readonly DeployedStack stack = inputs.Deployed!;
    private readonly StackInputs recorded = stored.Inputs ?? new();

    /// <summary>See <see cref="StackInputs.Supplied"/>. Compose's own variables choose what is read, and are no settings.</summary>
    internal List<string> ListSupplied() =>
    [
        .. file.Usage.Values.Where(one => one.Value.Length > 0 && !one.Name.StartsWith("COMPOSE_", StringComparison.Ordinal))
            .Select(one => one.Name).Distinct(StringComparer.Ordinal),
        .. file.Usage.OptionalFiles.Where(pair => pair.Value).Select(pair => pair.Key),
    ];

    internal IEnumerable<FileQuestion> List() => [.. ListUnset(), .. ListMissingFiles(), .. ListWithheld(), .. ListOverridden()];

    private IEnumerable<FileQuestion> ListUnset()
    {
        // The user has removed these from the cluster since the last deploy.
        var removed = recorded.Pending.Except(EnvironmentList.ByName(stored.Env).Keys, StringComparer.Ordinal);
        var lacking = file.Usage.Lacking.Except(file.Usage.Values.Select(one => one.Name), StringComparer.Ordinal);
        var lost = lacking.Intersect(recorded.Supplied ?? []).Except(removed).ToHashSet(StringComparer.Ordinal);
        foreach (var name in file.Usage.Unset.Where(SecretNames.IsSecret).Union(lost).Order(StringComparer.Ordinal))
        {
            var finding = lost.Contains(name)
                ? "had a value at the last deploy, and is not set here"
                : "is not set, so the stack would get an empty secret";
            var source = inputs.ExpireAfter is null ? "Set it in .env" : "Pass it with --env-file at every deploy of the preview";
            var advice = $"{source}, or store it: orch stack env set {stack.Name} {name}=VALUE. If it should be empty, write {name}=";
            var question = Question.About(QuestionCodes.VariableUnset, name, $"the variable {name} {finding}. {advice}");
            var isAnswered = recorded.Answers?.ContainsKey(question.Key) == true;
            yield return new(question with { IsRecorded = true }, isAnswered ? null : ListAffected(name));
        }
    }

    /// <summary>Null if it changes more than services. None if only an unused anchor or a service of another profile reads it.</summary>
    private List<string>? ListAffected(string name)
    {
        var values = EnvironmentList.ByName(stored.Env);
        values[name] = TrialValue;
        if (ComposeReader.Read(inputs with { Stored = values.GetValueOrDefault, UsedFromDotEnv = _ => { } }).File is not { } trial)
            return null;
        var (spec, other) = (Convert(file), Convert(trial));
        if (DigestOfRest(file, spec) != DigestOfRest(trial, other))
            return null;
        var affected = file.Services.Where(one => DigestOf(one, spec) != DigestOf(one, other) || HasOtherBuild(one)).ToList();

        // A secret that no service mounts is a backup's or a route's.
        var isUnexplained = affected.Count == 0 && ModelJson.Digest(spec) != ModelJson.Digest(other);
        return isUnexplained ? null : affected.ConvertAll(service => service.Name);

        StackSpec Convert(ComposeFile read) => StackConversion.Convert(read with { Inputs = null }, stack.Name, prune: false);

        bool HasOtherBuild(ComposeService service) => service.Build is { } build
            && !trial.Services.Any(one => one.Name == service.Name && one.Build is not null && build.MakesSameImage(one.Build));
    }

    private static string DigestOfRest(ComposeFile read, StackSpec spec) => string.Join(
        ' ',
        read.Paths.Values.SelectMany(path => path.Settings).Concat(read.VolumeDefaults).Select(one => one.Value.Text)
            .Append(ModelJson.Digest(spec with { Services = [], Secrets = [], Configs = [] })));

    /// <summary>The service with its secrets and configs.</summary>
    private string DigestOf(ComposeService service, StackSpec spec)
    {
        var own = spec.Services.Where(one => one.Name == StackConversion.NameOf(service, stack.Name)).ToList();
        var containers = own.ConvertAll(one => one.TaskTemplate.ContainerSpec!);
        return ModelJson.Digest(new StackSpec
        {
            Services = own,
            Secrets = [.. spec.Secrets.IntersectBy(containers.SelectMany(one => one.Secrets, (_, use) => use.SecretName), one => one.Name)],
            Configs = [.. spec.Configs.IntersectBy(containers.SelectMany(one => one.Configs, (_, use) => use.ConfigName), one => one.Name)],
        });
    }

    private IEnumerable<FileQuestion> ListMissingFiles() =>
        from path in file.Usage.OptionalFiles.Where(pair => !pair.Value).Select(pair => pair.Key).Intersect(recorded.Supplied ?? [])
        let readers = file.Services.Select(service => service.Name).Where(key => file.Usage.OptionalReaders.Contains((path, $"services.{key}")))
        let text = inputs.IsWithheld(Path.GetFullPath(Path.Combine(inputs.Folder, path)))
            ? $"the last deploy had the env file {path}, which Git does not track, so services would lose its variables. "
                + "Pass it with --env-file at every deploy of the preview"
            : $"the env file {path} existed at the last deploy, and is missing here, so services would lose its variables. "
                + "Copy it here, or remove it from env_file"
        select new FileQuestion(Question.About(QuestionCodes.FileMissing, path, text), [.. readers]);

    /// <summary>A service that runs with a secret's variable from its <c>env_file</c> may need it.</summary>
    private IEnumerable<FileQuestion> ListWithheld() =>
        from service in file.Services
        let running = EnvironmentList.ByName(stack.Find(service.Name)?.TaskTemplate.ContainerSpec?.Env ?? [])
        from name in service.OwnVariables ?? []
        where running.ContainsKey(name) && !service.Environment.ContainsKey(name)
        let text = $"service {service.Name} would lose the variable {name}: env_file does not pass a stored value that a secret reads. "
            + "If the service needs it, list it under 'environment'"
        select new FileQuestion(Question.About(QuestionCodes.VariableUnset, $"{service.Name}/{name}", text), [service.Name]);

    /// <summary>A script sets its variables on purpose. In a person's shell one may be left over from development.</summary>
    private IEnumerable<FileQuestion> ListOverridden() =>
        from name in file.Usage.Overridden
        let text = $"this shell's value of {name} would replace the stored one. To keep that, run: unset {name}"
        select new FileQuestion(Question.About(QuestionCodes.VariableOverridden, name, text) with { ScriptAnswer = true });
}
