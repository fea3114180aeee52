using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Dashboard;

/// <summary>
/// <c>GET /terminal/{exec}</c>: a WebSocket that carries the keys and the screen of a program that was prepared with
/// <c>POST /containers/{id}/exec</c>. When the browser leaves, the daemon hangs up, so that a shell ends instead of waiting forever.
/// </summary>
internal sealed class TerminalRoute(DaemonClient daemon, TimeProvider time)
{
    internal async Task ServeAsync(ApiRequest request)
    {
        var path = $"/exec/{Uri.EscapeDataString(request.Argument("exec"))}/start?hangup=1";
        await using var program = await daemon.HijackAsync(path, """{"Detach":false,"Tty":true}"""u8.ToArray(), request.Stop);
        await using var browser = await WebSocketClient.TakeAsync(request, time);
        await BrowserSocket.RelayAsync(browser.Connection, default, program, program);
    }
}
