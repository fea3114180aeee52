using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Questions;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// Asks before unchanged files give a running service another volume or password, or run a seed again. That can happen
/// to a service from Docker or from before release 0.14.0, whose files were read by fewer rules. The manager cannot judge it: it knows
/// neither the reason, nor the data of a volume that it does not own.
/// </summary>
internal static class FormerReadingPlan
{
    /// <param name="Remove">Returns the inputs of a reading without the rule.</param>
    private sealed record Rule(Func<ComposeInputs, ComposeInputs> Remove, string Advice);

    /// <param name="inputs">Those from which the file was read.</param>
    /// <param name="named">The inputs before the files that the command has not named were added.</param>
    internal static List<FileQuestion> Ask(
        ComposeFile file, ComposeInputs inputs, ComposeInputs named, DeployedStack stack, StackEnv stored)
    {
        var early = stack.Services.Where(IsEarly).ToList();
        if (early.Count == 0)
            return [];

        // These readings must not count as uses of variables.
        var values = EnvironmentList.ByName(stored.Env);
        inputs = inputs with { Stored = values.GetValueOrDefault, UsedFromDotEnv = _ => { } };
        var rules = ListRules(inputs, named, stack, stored.Inputs ?? new()).ToList();
        var spec = StackConversion.Convert(file, stack.Name, prune: false);
        if (Read(rules.Aggregate(inputs, (read, rule) => rule.Remove(read))) is not { } former)
            return [];
        var asInDocker = Read(inputs with { Deployed = null }) ?? spec;
        if (early.SelectMany(service => ListChanges(service, former, asInDocker, spec)).ToList() is not [_, ..] changes)
            return [];
        var causes = rules.Where(rule => Read(rule.Remove(inputs)) is not { } other || ModelJson.Digest(other) != ModelJson.Digest(spec));
        var text = string.Join(". ", causes.Select(rule => rule.Advice).Prepend(string.Join("; ", changes)));
        return [new(Question.About(QuestionCodes.MeaningChanged, stack.Name, text))];

        StackSpec? Read(ComposeInputs read) =>
            ComposeReader.Read(read).File is { } other ? StackConversion.Convert(other, stack.Name, prune: false) : null;
    }

    /// <summary>Release 0.15.0 gave another value of its label to a service that it added to such a stack.</summary>
    private static bool IsEarly(ServiceSpec service) => Dialect.FromLabels(service.Labels) is null
        || service.Labels.GetValueOrDefault(ReleaseLabel.Name, ReleaseLabel.Value) != ReleaseLabel.Value;

    private static IEnumerable<Rule> ListRules(ComposeInputs inputs, ComposeInputs named, DeployedStack stack, StackInputs record)
    {
        yield return new(
            read => read with { HasProjectName = false },
            $"{ProjectName.Variable} is now the stack's name. To leave it empty, run: "
                + $"orch stack env set {stack.Name} {ProjectName.Variable}=");
        yield return new(
            read => read with { EnvSyntax = EnvSyntax.Basic },
            @"An env file now reads \' as a quote, and NAME:value as a value. To keep a value, write it as NAME=""value"", with \\ for \");
        if (record.Fields.All(field => field.Key != VariableField.EnvFileKey))
        {
            yield return new(
                read => read with { PassesStored = false },
                "\"env_file: .env\" now passes the stored variables too. To pass only the file's lines, name a copy of the file there");
        }

        var known = inputs.Files.Where(one => WasRead(one, named, stack, record)).ToList();
        var former = known.Contains(inputs.Files[0]) ? inputs with { Files = known } : named;
        var (added, all) = (inputs.Files.Except(known).Select(one => one.Name), inputs.Files.Select(one => $"-c {one.Name}"));
        yield return new(
            read => read with { Files = former.Files, Folder = former.Folder, EnvFiles = former.EnvFiles },
            $"The deploy now reads {string.Join(" and ", added)}. To leave that out, deploy with -c - <{named.Files[0].Name}. "
                + $"To read it from now on, deploy once with {string.Join(' ', all)}");
    }

    /// <summary>Only a stack with <see cref="ComposeRules"/> was deployed without the file of orch that lay beside its own.</summary>
    private static bool WasRead(ComposeText text, ComposeInputs named, DeployedStack stack, StackInputs record)
    {
        var name = Path.GetFileName(text.Name);
        if (named.Files.Any(one => one.Path == text.Path) || record.Files.Contains(name, StringComparer.Ordinal))
            return true;
        var first = Path.GetFileName(named.Files[0].Name);
        if (name == StackFileNames.FindOverride(first, other => other == name))
            return stack.ReadsOverride;
        var hasRules = stack.Services.Any(service => service.Labels.ContainsKey(ComposeRules.Label));
        return !hasRules && name == StackFileNames.FindOrchFile(first, other => other == name);
    }

    /// <summary>A setting counts only if the service runs with it, so a stack that already follows the rules is never refused.</summary>
    private static IEnumerable<string> ListChanges(ServiceSpec deployed, StackSpec former, StackSpec asInDocker, StackSpec spec)
    {
        if (Find(former) is not { } before || Find(spec) is not { } after)
            yield break;
        var (running, old, next) = (deployed.TaskTemplate.ContainerSpec ?? new(), before.ContainerSpec!, after.ContainerSpec!);
        foreach (var mount in ListMounts(old).Intersect(ListMounts(running)).Except(ListMounts(next)))
            yield return $"service {deployed.Name} would no longer mount {mount}";
        foreach (var variable in old.Env.Intersect(running.Env).Except(next.Env))
            yield return $"service {deployed.Name} would lose its value of {variable.Split('=')[0]}";
        var replaced = former.Secrets.ExceptBy(spec.Secrets.Select(ModelJson.Digest), ModelJson.Digest).Select(secret => secret.Name);
        foreach (var secret in replaced.Intersect(running.Secrets.Select(use => use.SecretName)))
            yield return $"service {deployed.Name} would get another secret {secret}";
        var isScript = Completion.MayEnd(deployed) || ComposeRules.Has(deployed.Labels, ComposeRules.OneShot);
        var known = DescribeKeys(Find(asInDocker) ?? after).Concat(DescribeKeys(deployed.TaskTemplate));
        var gainsKeys = DescribeKeys(after).Except(known).Any() || running.Orch?.NetworkOf != next.Orch?.NetworkOf;
        var isAsDeployed = old.Env.ToHashSet().SetEquals(running.Env) && running.Image.Contains(next.Image, StringComparison.Ordinal);
        if (isAsDeployed && isScript && (gainsKeys || ModelJson.Digest(before) != ModelJson.Digest(after)))
            yield return $"service {deployed.Name} would run again, also if it has completed";
        else if (isAsDeployed && gainsKeys)
            yield return $"service {deployed.Name} would get new tasks, because keys such as container_name now apply";

        TaskSpec? Find(StackSpec stack) => stack.Services.FirstOrDefault(service => service.Name == deployed.Name)?.TaskTemplate;
    }

    /// <summary>The settings that come from keys which Docker ignores, and from the modes of files.</summary>
    private static HashSet<string?> DescribeKeys(TaskSpec task)
    {
        var container = task.ContainerSpec ?? new();
        var files = container.Secrets.Select(use => use.File).Concat(container.Configs.Select(use => use.File));
        return
        [
            .. task.Networks.SelectMany(network => network.Aliases), .. container.Command, .. ComposeRules.ListLinks(container),
            container.Labels.GetValueOrDefault(ComposeRules.DomainLabel),
            .. files.Select(one => FormattableString.Invariant($"{one?.Name} {one?.Mode}")),
        ];
    }

    private static IEnumerable<string> ListMounts(ContainerSpec container) =>
        container.Mounts.Where(mount => mount.Source is { Length: > 0 }).Select(mount => $"{mount.Source} at {mount.Target}");
}
