using System.Security.Cryptography;
using Orchestrator.Shared.Http;

namespace Orchestrator.Dashboard;

/// <summary>The certificate of the cluster's private CA. A device needs it before its user trusts the login page with a token.</summary>
internal sealed class PrivateCaRoute(DashboardOptions options, DaemonClient daemon)
{
    /// <summary>iOS offers to install DER of this type, unless it comes as an attachment. Android goes by the file's extension.</summary>
    internal async Task ServeAsync(ApiRequest request)
    {
        var pem = await (options.Cluster?.ReadPrivateCa ?? AskDaemonAsync)(request.Stop);
        var der = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        var response = request.Http.Response;
        (response.ContentType, response.ContentLength) = ("application/x-x509-ca-cert", der.Length);
        response.Headers.CacheControl = "no-store";
        await response.Body.WriteAsync(der, request.Stop);
    }

    private async Task<string> AskDaemonAsync(CancellationToken stop)
    {
        using var response = await daemon.SendAsync(HttpMethod.Get, "/orch/routes/ca", null, stop);
        return await response.Content.ReadAsStringAsync(stop);
    }
}
