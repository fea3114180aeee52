using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Build.Results;

/// <summary>A client's options for the provenance attestation of an image.</summary>
internal sealed record ProvenanceOptions
{
    private static readonly string[] known = ["mode", "inline-only", "builder-id", "reproducible", "version", "disabled", "type"];

    /// <summary>The error message for other types of attestation.</summary>
    internal const string UnsupportedAttestation = "orch has no scanner that lists an image's packages: it attests the provenance only";

    /// <summary>Name the build's arguments, labels, secrets (not their values) and the text of the Dockerfile, too.</summary>
    public bool IsMax { get; init; }

    /// <summary>
    /// The client always sends these options, without its user having asked. They then count for an index of several platforms.
    /// </summary>
    public bool IsDefault { get; init; }

    /// <summary>A URL that identifies the builder.</summary>
    public string BuilderId { get; init; } = "";

    /// <summary>The user says that the same build gives the same bytes.</summary>
    public bool IsReproducible { get; init; }

    /// <summary>Has every member, because it is a part of an image's source digest.</summary>
    public override string ToString() => $"{IsMax} {IsDefault} {IsReproducible} {BuilderId}";

    /// <summary>Reads <c>mode=max,builder-id=…</c> or <c>true</c>; null: none is wanted.</summary>
    /// <param name="problems">Receives what is wrong.</param>
    internal static ProvenanceOptions? Parse(string text, string field, ICollection<Problem> problems)
    {
        if (text.Length == 0 || text.Equals("true", StringComparison.OrdinalIgnoreCase))
            return new();
        if (text.Equals("false", StringComparison.OrdinalIgnoreCase))
            return null;
        var parts = CsvField.Split(text).ToLookup(p => p.Key.Trim(), p => p.Value ?? "true", StringComparer.Ordinal);
        string? ValueOf(string name) => parts[name].LastOrDefault();
        bool Is(string name)
        {
            if (ValueOf(name) is not { } value)
                return false;
            if (value is "0" or "1" || bool.TryParse(value, out _))
                return value is "1" || value.Equals("true", StringComparison.OrdinalIgnoreCase);
            problems.Add(new(field, $"{name}={value} is neither true nor false"));
            return false;
        }

        foreach (var unknown in parts.Select(p => p.Key).Except(known, StringComparer.Ordinal))
            problems.Add(new(field, $"unknown parameter '{unknown}' (mode, builder-id or reproducible)"));
        if (ValueOf("mode") is { } mode && mode is not ("min" or "max"))
            problems.Add(new(field, $"mode={mode} is neither min nor max"));
        if (ValueOf("version") is { } version && version != "v0.2")
            problems.Add(new(field, $"version={version} is not supported: orch writes SLSA provenance v0.2"));
        return Is("disabled")
            ? null
            : new()
            {
                IsMax = ValueOf("mode") == "max", IsDefault = Is("inline-only"), BuilderId = ValueOf("builder-id")
                    ?? "", IsReproducible = Is("reproducible"),
            };
    }
}
