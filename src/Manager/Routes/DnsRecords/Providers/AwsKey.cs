using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>An access key that signs requests to Route 53 with AWS Signature Version 4.</summary>
internal sealed class AwsKey(string id, string secret)
{
    private const string Algorithm = "AWS4-HMAC-SHA256", SignedHeaders = "host;x-amz-date";

    /// <param name="request">Its path needs no escapes, and its parameters are sorted and escaped.</param>
    internal void Sign(HttpRequestMessage request, string body, DateTimeOffset now)
    {
        var (url, time) = (request.RequestUri!, now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture));
        var scope = $"{time[..8]}/us-east-1/route53/aws4_request";
        var canonical = string.Join(
            '\n', request.Method.Method, url.AbsolutePath, url.Query.TrimStart('?'), $"host:{url.Authority}", $"x-amz-date:{time}", "",
            SignedHeaders, Hash(body));

        // The key is derived by one HMAC for each part of the scope.
        var mac = Encoding.UTF8.GetBytes($"AWS4{secret}");
        foreach (var text in scope.Split('/').Append($"{Algorithm}\n{time}\n{scope}\n{Hash(canonical)}"))
            mac = HMACSHA256.HashData(mac, Encoding.UTF8.GetBytes(text));
        request.Headers.TryAddWithoutValidation("X-Amz-Date", time);
        request.Headers.TryAddWithoutValidation(
            "Authorization",
            $"{Algorithm} Credential={id}/{scope}, SignedHeaders={SignedHeaders}, Signature={Convert.ToHexStringLower(mac)}");
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
