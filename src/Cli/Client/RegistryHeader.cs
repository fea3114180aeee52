using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Client;

/// <summary>Credentials for registries, as a header of a call to the Engine API.</summary>
internal sealed record RegistryHeader(string Name, string Value)
{
    /// <summary>Credentials for one registry.</summary>
    internal static RegistryHeader From(RegistryAuth credentials) => new(RegistryAuth.Header, credentials.ToHeader());

    /// <summary>Credentials for several registries, by name.</summary>
    internal static RegistryHeader From(IReadOnlyDictionary<string, RegistryAuth> all) =>
        new(RegistryAuth.HeaderOfAll, RegistryAuth.ToHeader(all));

    /// <summary>Credentials by registry for the pulls of one change. The cluster does not store them.</summary>
    internal static RegistryHeader ForPulls(IReadOnlyDictionary<string, RegistryAuth> all) =>
        new(RegistryAuth.HeaderOfPulls, RegistryAuth.ToHeader(all));

    /// <summary>The header as a line of HTTP.</summary>
    internal string Line => $"{Name}: {Value}\r\n";

    /// <summary>Returns only the header's name, because the value must not reach a log.</summary>
    public override string ToString() => Name;
}
