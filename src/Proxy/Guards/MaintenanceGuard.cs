using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Orchestrator.Proxy.Routing;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Guards;

/// <summary>Lets those who have a stack's key past its maintenance. A link has the key in its query, and becomes a cookie.</summary>
internal static class MaintenanceGuard
{
    /// <summary>The first route in maintenance whose key is not in the request's cookie.</summary>
    internal static ServedRoute? FindClosed(Exchange exchange)
    {
        foreach (var guard in exchange.Guards)
        {
            if (guard.IsInMaintenance && !IsKey(guard, exchange.Http.Request.Cookies[StackMaintenance.KeyName]))
                return guard;
        }

        return null;
    }

    internal static Task RespondAsync(Exchange exchange, ServedRoute closed)
    {
        if (!IsKey(closed, exchange.Http.Request.Query[StackMaintenance.KeyName]))
            return exchange.RefuseForMaintenanceAsync();
        var secure = exchange.IsHttps ? "; Secure" : "";
        exchange.Cookies = $"{StackMaintenance.KeyName}={closed.MaintenanceKey}; Path=/; HttpOnly; SameSite=Lax{secure}";
        return exchange.RedirectAsync(exchange.Target.Path, isPermanent: false);
    }

    private static bool IsKey(ServedRoute route, string? given) => route.MaintenanceKey is { } key
        && CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(key.AsSpan()), MemoryMarshal.AsBytes(given.AsSpan()));
}
