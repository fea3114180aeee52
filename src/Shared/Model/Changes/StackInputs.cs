using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Changes;

namespace Orchestrator.Shared.Model.Changes;

/// <summary>The files and stored variables from which a stack was made. Only the client reads the files, so it states them.</summary>
public sealed record StackInputs
{
    /// <summary>Stands in <see cref="Files"/> for a pipe or a temporary file, whose name the next deploy will not have.</summary>
    public const string Unnamed = "-";

    /// <summary>A longer <see cref="Text"/> is not kept.</summary>
    public const int MaxTextCharacters = 128 << 10;

    /// <summary>The files' names without their folders, in order. Empty in a request that is not made from the project's files.</summary>
    public IReadOnlyList<string> Files { get; init => field = value ?? []; } = [];

    /// <summary>Only in the record: the files before the last deploy, which count if that deploy has failed.</summary>
    public IReadOnlyList<string> FormerFiles { get; init => field = value ?? []; } = [];

    /// <summary>The record has those of all versions that the histories keep.</summary>
    public IReadOnlyList<VariableField> Fields { get; init => field = value ?? []; } = [];

    /// <summary>Never in a response: as <see cref="Fields"/>, for the variables of a shell or an env file. They are only hidden.</summary>
    public IReadOnlyList<VariableField>? LocalFields { get; init; }

    /// <summary>
    /// Only in the record: values that the stack no longer runs with, as <c>NAME=VALUE</c>. Its logs outlast the versions that had them.
    /// </summary>
    public IReadOnlyList<string>? FormerValues { get; init; }

    /// <summary>The variables with a value, and the optional env files that existed, at the last deploy of the project's files.</summary>
    public IReadOnlyList<string>? Supplied { get; init; }

    /// <summary>The services that deploys of <see cref="Files"/> have created.</summary>
    public IReadOnlyList<string>? Services { get; init; }

    /// <summary>The dialect of the last deploy. It counts when another client has removed that label from the services.</summary>
    public string? Dialect { get; init; }

    /// <summary>True: the last deploy had a backup in <c>x-orch.volumes</c>, which covers all of the stack's data.</summary>
    public bool? BacksUpAll { get; init; }

    /// <summary>By <see cref="Question.Key"/>.</summary>
    public IReadOnlyDictionary<string, bool>? Answers { get; init; }

    /// <summary>Never in the record. In a response: every manager keeps the six members above. In a request: it states them.</summary>
    public bool? HasAnswers { get; init; }

    /// <summary>Only in the record: the digests of the stored values at the last deploy of the project's files, by name.</summary>
    public IReadOnlyDictionary<string, string>? Digests { get; init; }

    /// <summary>Only in a response: the variables that were set, changed or removed since that deploy.</summary>
    public IReadOnlyList<string> Pending { get; init => field = value ?? []; } = [];

    /// <summary>
    /// Never in the record. In a request: the pasted file, only for a manager that has sent <see cref="KeepsText"/>. In a response: the
    /// pasted file that describes the stack as it is, or else the one that was pasted last.
    /// </summary>
    public string? Text { get; init; }

    /// <summary>Only in a response. True: the stack is as the deploy of <see cref="Text"/> has left it.</summary>
    public bool? IsTextCurrent { get; init; }

    /// <summary>Only in a response. True: every manager keeps a <see cref="Text"/>.</summary>
    public bool? KeepsText { get; init; }

    public static string DigestOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 12);
}

/// <summary>
/// A value of a service, secret or config that holds stored variables. It is known by its digest, so it is found in every version that has
/// that value, and in none that another client has changed since.
/// </summary>
/// <param name="Owner">Such as <c>service shop_web</c>.</param>
/// <param name="Key">A key of <see cref="SpecValues"/>, <see cref="DataKey"/> or <see cref="EnvFileKey"/>.</param>
public sealed record VariableField(string Owner, string Key, string Digest)
{
    public const string DataKey = "Data";

    /// <summary>The whole environment of a service that takes all stored variables by its <c>env_file</c>. It has no spans.</summary>
    public const string EnvFileKey = "EnvFile";

    /// <summary>In the order of the text.</summary>
    public IReadOnlyList<VariableSpan> Spans { get; init => field = value ?? []; } = [];

    /// <summary>Only with <see cref="EnvFileKey"/>: the variables that the service sets itself. No stored one replaces them.</summary>
    public IReadOnlyList<string>? OwnNames { get; init; }

    public static VariableField ForEnvFile(ServiceSpec spec, IReadOnlyList<string>? ownNames) =>
        new(OwnerOf(spec), EnvFileKey, StackInputs.DigestOf(EnvironmentOf(spec))) { OwnNames = ownNames };

    internal static string EnvironmentOf(ServiceSpec spec) => string.Join('\0', spec.TaskTemplate.ContainerSpec?.Env ?? []);

    public static string OwnerOf(ServiceSpec spec) => $"service {spec.Name}";

    public static string OwnerOf(PayloadSpec spec) => $"{(spec is SecretSpec ? "secret" : "config")} {spec.Name}";
}

/// <summary>The part of a text that a stored variable has filled.</summary>
public sealed record VariableSpan(string Name, int Start, int Length);
