using System.Runtime.CompilerServices;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>The certificate that a route takes from secrets, or the reason why it cannot be used. Exactly one of them is set.</summary>
internal sealed record SecretCertificate(CertificateChain? Chain, string? Problem)
{
    private const int MaxNamesShown = 5;

    /// <summary>
    /// The results by the bytes of the chain and of the key, which never change. Reading a key takes a millisecond, and every node's table
    /// and every listing asks again.
    /// </summary>
    private static readonly ConditionalWeakTable<byte[], ConditionalWeakTable<byte[], SecretCertificate>> Parsed = [];

    /// <param name="route">It names a certificate.</param>
    /// <param name="findSecret">Returns a secret's data by its name; null if there is no such secret.</param>
    internal static SecretCertificate Read(HttpRoute route, Func<string, byte[]?> findSecret)
    {
        var (chainName, keyName) = (route.Certificate!, route.Key ?? route.Certificate!);
        var (chain, key) = (findSecret(chainName), findSecret(keyName));
        if (chain is null || key is null)
            return new(null, $"secret {(chain is null ? chainName : keyName)} does not exist");
        var read = Read(chain, key);
        if (read.Chain?.Covers(route.Host) == true)
            return read;
        var secrets = chainName == keyName ? $"secret {chainName}" : $"secrets {chainName} and {keyName}";
        return new(null, $"{secrets}: {read.Problem ?? $"the certificate is for {List(read.Chain!.Names)}, not for {route.Host}"}");
    }

    /// <summary>For any name.</summary>
    internal static SecretCertificate Read(byte[] chain, byte[] key) =>
        Parsed.GetOrCreateValue(chain).GetValue(key, _ => Parse(chain, key));

    private static SecretCertificate Parse(byte[] chain, byte[] key)
    {
        try
        {
            return new(CertificateChain.Parse(Text(chain), Text(key)), null);
        }
        catch (InvalidDataException wrong)
        {
            return new(null, wrong.Message);
        }
    }

    /// <summary>PEM's reader wants white space before a block, and files that were joined may have none, or a byte order mark.</summary>
    private static string Text(byte[] data) =>
        Encoding.UTF8.GetString(data).Replace("-----BEGIN ", "\n-----BEGIN ", StringComparison.Ordinal).Replace('\uFEFF', '\n');

    private static string List(IReadOnlyList<string> names) => names.Count == 0
        ? "no DNS name (it has no subjectAltName)"
        : ControlCharacters.Escape(string.Join(", ", names.Take(MaxNamesShown)) + (names.Count > MaxNamesShown ? " and others" : ""));
}
