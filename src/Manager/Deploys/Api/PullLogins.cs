using Orchestrator.Manager.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>The logins with which one request pulls its images. No command gets them from here.</summary>
internal sealed class PullLogins(ApiRequest request)
{
    private readonly IReadOnlyDictionary<string, RegistryAuth> byRegistry = request.PullCredentials();

    /// <summary>Resolves the tag of a service that has no login with the user's one.</summary>
    internal PinImage AddTo(PinImage pin) => (image, login, stop) => pin(image, login.IsEmpty ? Find(image) ?? login : login, stop);

    /// <summary>Pulls the images that the cluster lacks, if it admits the change. After a pull the plan is old.</summary>
    /// <remarks>A client that disconnects ends the request here: its change must not be stored minutes later.</remarks>
    internal async Task<(bool HasPulled, IReadOnlyList<string> Warnings)> PullAsync(
        ClusterAccess access, PlannedRequest planned, IReadOnlyList<ServiceSpec> specs)
    {
        if (planned.DryRun is null || byRegistry.Count == 0)
            return (false, []);
        var hasPulled = false;
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(request.Stop, request.Http.RequestAborted);
        var warnings = await access.Manager.PullImages(new(specs, Find, AdmitAsync), ends.Token);
        return (hasPulled, [.. warnings]);

        Task AdmitAsync()
        {
            hasPulled = true;
            return planned.AdmitAsync();
        }
    }

    private RegistryAuth? Find(string image) =>
        byRegistry.GetValueOrDefault(RegistryNames.Split(image).Registry) is { IsEmpty: false } login ? login.BoundTo(image) : null;
}
