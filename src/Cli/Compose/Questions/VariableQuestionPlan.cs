using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Masking;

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
        .. file.Usage.Values.Where(pair => pair.Value.Length > 0 && !pair.Key.StartsWith("COMPOSE_", StringComparison.Ordinal))
            .Select(pair => pair.Key),
        .. file.Usage.OptionalFiles.Where(pair => pair.Value).Select(pair => pair.Key),
    ];

    internal IEnumerable<Question> List() => [.. ListUnset(), .. ListMissingFiles(), .. ListWithheld(), .. ListOverridden()];

    private IEnumerable<Question> ListUnset()
    {
        // The user has removed these from the cluster since the last deploy.
        var removed = recorded.Pending.Except(EnvironmentList.ByName(stored.Env).Keys, StringComparer.Ordinal);
        var lost = file.Usage.Lacking.Intersect(recorded.Supplied ?? []).Except(removed).ToHashSet(StringComparer.Ordinal);
        foreach (var name in file.Usage.Unset.Where(SecretNames.IsSecret).Union(lost).Order(StringComparer.Ordinal))
        {
            var finding = lost.Contains(name)
                ? "had a value at the last deploy, and is not set here"
                : "is not set, so the stack would get an empty secret";
            var advice = $"Set it in .env, or store it: orch stack env set {stack.Name} {name}=VALUE. If it should be empty, write {name}=";
            var question = Question.About(QuestionCodes.VariableUnset, name, $"the variable {name} {finding}. {advice}");
            if (recorded.Answers?.ContainsKey(question.Key) == true || HasEffect(name))
                yield return question with { IsRecorded = true };
        }
    }

    /// <summary>A variable has none if only an unused anchor or a service of another profile reads it.</summary>
    private bool HasEffect(string name)
    {
        var values = EnvironmentList.ByName(stored.Env);
        values[name] = TrialValue;
        var trial = ComposeReader.Read(inputs with { Stored = values.GetValueOrDefault, UsedFromDotEnv = _ => { } }).File;
        return trial is null || Digest(trial) != Digest(file) || !trial.Services.Zip(file.Services).All(HaveSameBuild);

        string Digest(ComposeFile read)
        {
            var settings = read.Paths.Values.SelectMany(path => path.Settings).Concat(read.VolumeDefaults).Select(one => one.Value.Text);
            var spec = StackConversion.Convert(read with { Inputs = null }, stack.Name, prune: false);
            return string.Join(' ', settings.Append(ModelJson.Digest(spec)));
        }

        static bool HaveSameBuild((ComposeService First, ComposeService Second) pair) =>
            pair.First.Build is not { } build || (pair.Second.Build is { } other && build.MakesSameImage(other));
    }

    private IEnumerable<Question> ListMissingFiles() =>
        from path in file.Usage.OptionalFiles.Where(pair => !pair.Value).Select(pair => pair.Key).Intersect(recorded.Supplied ?? [])
        select Question.About(
            QuestionCodes.FileMissing, path,
            $"the env file {path} existed at the last deploy, and is missing here, so services would lose its variables. "
                + "Copy it here, or remove it from env_file");

    /// <summary>A service that runs with a secret's variable from its <c>env_file</c> may need it.</summary>
    private IEnumerable<Question> ListWithheld() =>
        from service in file.Services
        let running = EnvironmentList.ByName(stack.Find(service.Name)?.TaskTemplate.ContainerSpec?.Env ?? [])
        from name in service.OwnVariables ?? []
        where running.ContainsKey(name) && !service.Environment.ContainsKey(name)
        select Question.About(
            QuestionCodes.VariableUnset, $"{service.Name}/{name}",
            $"service {service.Name} would lose the variable {name}: env_file does not pass a stored value that a secret reads. "
                + "If the service needs it, list it under 'environment'");

    /// <summary>A script sets its variables on purpose. In a person's shell one may be left over from development.</summary>
    private IEnumerable<Question> ListOverridden() =>
        from name in file.Usage.Overridden
        let text = $"this shell's value of {name} would replace the stored one. To keep that, run: unset {name}"
        select Question.About(QuestionCodes.VariableOverridden, name, text) with { ScriptAnswer = true };
}
