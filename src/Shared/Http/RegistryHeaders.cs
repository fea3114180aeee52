using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Http;

/// <summary>
/// Reads registry credentials from the headers of a call. Credentials that cannot be read count as none: clients without any send such
/// headers, and a registry that needs them refuses the call itself.
/// </summary>
public static class RegistryHeaders
{
    /// <summary>The credentials for the registry of the one image that the call is about; anonymous when the call has none.</summary>
    public static RegistryAuth RegistryCredentials(this ApiRequest request) =>
        Read(request, RegistryAuth.Header, RegistryAuth.FromHeader) ?? RegistryAuth.Anonymous;

    /// <summary>Credentials by registry, under the names that registries have in image names.</summary>
    public static IReadOnlyDictionary<string, RegistryAuth> AllRegistryCredentials(this ApiRequest request) =>
        Read(request, RegistryAuth.HeaderOfAll, RegistryAuth.AllFromHeader) ?? new Dictionary<string, RegistryAuth>();

    /// <summary>Credentials by registry for the pulls of a change: those that are not stored, or else those that a deploy stores.</summary>
    public static IReadOnlyDictionary<string, RegistryAuth> PullCredentials(this ApiRequest request) =>
        Read(request, RegistryAuth.HeaderOfPulls, RegistryAuth.AllFromHeader) is { Count: > 0 } own
            ? own
            : request.AllRegistryCredentials();

    private static T? Read<T>(ApiRequest request, string header, Func<string?, T> read) where T : class
    {
        try
        {
            return read(request.Http.Request.Headers[header]);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
