using System.Text.RegularExpressions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Makes the record of a stack's inputs after a deploy or a rollback, and finds the files that a deploy drops.</summary>
internal static partial class InputRecordPlan
{
    /// <summary>The record keeps no further and no longer names.</summary>
    private const int MaxFiles = 100, MaxNames = 2000, MaxNameLength = 255;

    /// <summary>The inputs of the present version, for a client.</summary>
    internal static StackInputs ReadPresent(ClusterState state, string stack)
    {
        var (record, digests) = (Read(state, stack), ListDigests(state, stack));
        var items = record.Fields.Count > 0 ? StackHistory.ReadItems(state, stack) : [];
        var answers = record.Answers?.Where(answer => !KnownNotices.IsKey(answer.Key) || !HasFailed(state, stack)).ToDictionary();
        return new()
        {
            Files = ListFiles(state, stack), Supplied = record.Supplied, Services = record.Services, Dialect = record.Dialect,
            Answers = answers, HasAnswers = KeepsAnswers(state) ? true : null,

            // No response has a hash of a secret's data.
            Fields = [.. Find(state, new(record.Fields), items)
                .Select(field => field.Owner.StartsWith("secret ", StringComparison.Ordinal) ? field with { Digest = "" } : field)],
            Pending = [.. digests.Keys.Union(record.Digests?.Keys ?? [], StringComparer.Ordinal)
                .Where(name => digests.GetValueOrDefault(name) != record.Digests?.GetValueOrDefault(name))],
        };
    }

    /// <summary>Null if the record stays as it is.</summary>
    /// <param name="after">The state after the command's dry run.</param>
    /// <param name="notices">The manager's <see cref="KnownNotices"/>.</param>
    internal static StackInputs? Plan(ClusterState before, ClusterState after, Command command, IEnumerable<string> notices)
    {
        if (((command as DeployStack)?.Name ?? (command as RestoreStack)?.Name) is not { } stack)
            return null;
        var (record, stated, files) = (Read(before, stack), (command as DeployStack)?.Spec.Inputs, ListFiles(before, stack));
        var stored = ListDigests(after, stack);
        var spec = stated is null ? new() : ((DeployStack)command).Spec;

        // A rollback carries a variable's text into other services, so a client cannot pass off another text as a stored value.
        var added = (command as RestoreStack)?.KeptValues?.Fields
            ?? [.. Find(new(stated?.Fields ?? []), spec).Where(text => IsCredible(text, stored)).Select(text => text.Field)];

        // The request knows best what its own values come from. Only the project's files have an env_file.
        var outdated = Find(new(record.Fields), spec).Select(text => text.Field)
            .Where(field => field.Key != VariableField.EnvFileKey || stated is { Files.Count: > 0 });
        var index = new FieldIndex(added.Concat(record.Fields.Except(outdated)));
        var next = record with { Files = files, FormerFiles = files, Fields = ListKept(index) };
        if (KeepsAnswers(before))
        {
            var local = (stated?.LocalFields ?? []).Concat(record.LocalFields ?? []).ToList();
            var answered = stated is null ? null : KnownNotices.AddTo(stated, notices);
            next = WithAnswers(next, answered) with { LocalFields = local.Count == 0 ? null : NullIfEmpty(ListKept(new(local))) };
            next = next with { FormerValues = DeployedValues.PlanFormer(before, after, stack, next) };
        }

        if (stated is { Files.Count: > 0 })
            next = next with { Files = [.. stated.Files.Where(name => name.Length <= MaxNameLength).Take(MaxFiles)], Digests = stored };
        return ModelJson.Digest(next) == ModelJson.Digest(record) ? null : next;

        List<VariableField> ListKept(FieldIndex known) =>
        [
            .. new[] { before, after }.SelectMany(state => Find(state, known, StackHistory.ListKept(state, stack))).Distinct()
                .OrderBy(field => $"{field.Owner} {field.Key} {field.Digest}", StringComparer.Ordinal),
        ];
    }

    /// <summary>
    /// Every deploy has a first file, so a new name in that position is a rename and no loss. Nor is a file that a new one replaces whose
    /// name differs only in a version, such as <c>release-8.yml</c> after <c>release-7.yml</c>.
    /// </summary>
    internal static IEnumerable<ClusterProblem> ListDropped(ClusterState before, Command command)
    {
        if (command is not DeployStack { Spec.Inputs.Files: [var first, ..] files, Name: var stack })
            return [];
        var former = ListFiles(before, stack);
        var added = files.Except(former, StringComparer.Ordinal).Select(WithoutVersion).ToHashSet(StringComparer.Ordinal);
        return former.Skip(former.Contains(first) ? 0 : 1).Except([.. files, StackInputs.Unnamed], StringComparer.Ordinal)
            .Where(file => !added.Contains(WithoutVersion(file)))
            .Select(file => ProblemTypes.FileDropped.On(new(ProblemSubject.StackKind, stack, stack, stack), ("part", file)));
    }

    /// <summary>Those of the notices that the stack's last deploy has printed too.</summary>
    internal static List<string> ListKnown(ClusterState state, string stack, IEnumerable<string> notices) =>
        HasFailed(state, stack) ? [] : [.. notices.Where(notice => KnownNotices.Contains(Read(state, stack), notice))];

    private static bool KeepsAnswers(ClusterState state) => ApplyRules.IsInForce(state, ClusterCapabilities.Questions);

    /// <summary>A pasted text says nothing about the variables and services of the project's files.</summary>
    private static StackInputs WithAnswers(StackInputs record, StackInputs? stated)
    {
        if (stated is not { HasAnswers: true, Answers: var answers })
            return record;
        record = record with { Answers = Limit(answers?.Keys)?.ToDictionary(key => key, key => answers![key], StringComparer.Ordinal) };
        record = record with { Dialect = Dialect.Find(stated.Dialect)?.Name, BacksUpAll = stated.BacksUpAll };
        return stated.Files.Count == 0 ? record : record with { Supplied = Limit(stated.Supplied), Services = Limit(stated.Services) };

        static List<string>? Limit(IEnumerable<string>? names) =>
            NullIfEmpty((names ?? []).Where(name => name?.Length <= MaxNameLength).Order(StringComparer.Ordinal).Take(MaxNames).ToList());
    }

    private static List<T>? NullIfEmpty<T>(List<T> items) => items.Count == 0 ? null : items;

    private static string WithoutVersion(string file) => VersionOrCommit().Replace(file, "0");

    [GeneratedRegex(@"[0-9a-f]{7,}|[0-9]+(?:\.[0-9]+)*", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionOrCommit();

    private static StackInputs Read(ClusterState state, string stack) => state.StackHistories.GetValueOrDefault(stack)?.Inputs ?? new();

    private static Dictionary<string, string> ListDigests(ClusterState state, string stack) =>
        EnvironmentList.ByName(state.StackEnvs.GetValueOrDefault(stack)?.Env ?? [])
            .ToDictionary(pair => pair.Key, pair => StackInputs.DigestOf(pair.Value), StringComparer.Ordinal);

    private static bool IsCredible(FilledField text, Dictionary<string, string> digests) =>
        text.Field.Key == VariableField.EnvFileKey ? text.Field.Spans.Count == 0 : HoldsStored(text.Filled, digests);

    private static bool HoldsStored(FilledText text, Dictionary<string, string> digests) => text.Spans.Count > 0
        && text.Spans.All(span => digests.GetValueOrDefault(span.Name) == StackInputs.DigestOf(text.ValueOf(span)));

    /// <summary>A file that only a failed deploy has added may be its cause, so the next deploy may leave it out.</summary>
    private static IReadOnlyList<string> ListFiles(ClusterState state, string stack) =>
        HasFailed(state, stack) ? Read(state, stack).FormerFiles : Read(state, stack).Files;

    private static bool HasFailed(ClusterState state, string stack) =>
        state.Deploys.GetValueOrDefault(stack)?.Status is { HasEnded: true, HasSucceeded: false, IsRollback: false };

    private static IEnumerable<VariableField> Find(ClusterState state, FieldIndex index, IEnumerable<StackItem> items)
    {
        var kinds = items.ToLookup(item => item.Service is not null);
        var services = kinds[true].Select(item => item.Service!.Spec).Distinct<ServiceSpec>(ReferenceEqualityComparer.Instance);
        var payloads = kinds[false].Select(item => item.Id).Distinct(StringComparer.Ordinal).Select(id => state.FindPayload(id)?.Content);
        return Find(index, services, payloads.OfType<PayloadSpec>()).Select(text => text.Field);
    }

    private static IEnumerable<FilledField> Find(FieldIndex index, StackSpec spec) =>
        Find(index, spec.Services, [.. spec.Secrets, .. spec.Configs]);

    private static IEnumerable<FilledField> Find(
        FieldIndex index, IEnumerable<ServiceSpec> services, IEnumerable<PayloadSpec> payloads) =>
        services.SelectMany(index.Find).Concat(payloads.Select(index.Find).OfType<FilledField>());
}
